// The invariants of the transaction coordinator; docs/explanation/transactions.md, "Invariants".

#include "core/coordinator/transaction/machine/coordinator.hpp"

#include <algorithm>

namespace glasslog::coordinator::transaction {
namespace {

using Violation = std::optional<std::string_view>;

bool includes(const Partitions& all, const Partitions& some) {
    return std::ranges::all_of(some, [&](const auto& topic) {
        return all.contains(topic.first) &&
               std::ranges::includes(all.at(topic.first), topic.second);
    });
}

Violation check_entry(const Entry& entry, bool is_uncommitted, bool has_timer) {
    const Transaction& stored = entry.stored;
    if (!is_open(stored.phase) && !stored.partitions.empty()) return "PartitionsOnlyWhileOpen";
    if (!is_prepared(stored.phase)) {
        if (is_uncommitted || entry.unmarked) return "MarkersOnlyAfterDecision";
        return has_timer ? Violation() : "EveryStateEnds";
    }
    if (is_uncommitted == entry.unmarked.has_value()) return "MarkersOnlyAfterDecision";
    if (entry.unmarked && !includes(stored.partitions, *entry.unmarked))
        return "MarkersOnlyForAddedPartitions";
    const bool is_marked = entry.unmarked && entry.unmarked->empty();
    return is_marked == has_timer ? Violation() : "CompleteAfterAllMarkers";
}

Violation check_change(const Transaction& before, const Transaction& after) {
    if (!may_follow(before.phase, after.phase)) return "ValidTransition";
    const bool has_same_id = before.producer.id == after.producer.id;
    if (has_same_id && after.producer.epoch < before.producer.epoch) return "EpochMonotonic";
    if (!has_same_id && before.producer.epoch < epoch_max) return "NewIdOnlyWhenExhausted";
    if (before.phase == Phase::ongoing && !includes(after.partitions, before.partitions))
        return "PartitionsKeptUntilComplete";
    if (is_prepared(after.phase) && after.client_version >= epoch_bump_version &&
        after.producer == before.producer && before.producer.epoch <= epoch_max)
        return "OneEpochPerTransaction";
    return std::nullopt;
}

}  // namespace

std::optional<std::string_view> check_invariants(const State& state) {
    std::set<std::string_view> uncommitted;
    for (const auto& [position, id] : state.uncommitted)
        uncommitted.insert(id);
    for (const auto& [id, entry] : state.entries) {
        if (const auto broken =
                check_entry(entry, uncommitted.contains(id), state.timers.contains(id)))
            return broken;
    }
    return std::nullopt;
}

std::optional<std::string_view> check_producer_ids(const State& state) {
    std::set<ProducerId> producer_ids;
    for (const auto& [id, entry] : state.entries) {
        if (!producer_ids.insert(entry.stored.producer.id).second) return "ProducerIdUnique";
    }
    return std::nullopt;
}

std::optional<std::string_view> check_step(const State& before, const State& after) {
    for (const auto& [id, entry] : before.entries) {
        const Transaction& was = entry.stored;
        const auto found = after.entries.find(id);
        if (found == after.entries.end()) {
            if (is_open(was.phase)) return "OpenIdNeverExpires";
        } else if (was != found->second.stored) {
            if (const auto broken = check_change(was, found->second.stored)) return broken;
        }
    }
    return std::nullopt;
}

}  // namespace glasslog::coordinator::transaction
