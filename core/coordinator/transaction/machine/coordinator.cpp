#include "core/coordinator/transaction/machine/coordinator.hpp"

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"
#include "core/coordinator/transaction/machine/step.hpp"
#include "core/metadata/image/features.hpp"

#include <algorithm>

namespace glasslog::coordinator::transaction {
namespace {

// A timer whose record the log has refused fires again after this time. Meanwhile, the timers of
// other ids can fire.
constexpr Duration timer_retry = Duration::seconds(1);

// Returns the instant at which `period` has passed. `since` is from the log, and possibly from the
// clock of another node. If that clock was ahead, the wait is still at most one period.
Instant deadline(WallTime since, Duration period, const Context& context) {
    const std::int64_t passed_ms = context.wall.milliseconds() - since.milliseconds();
    return context.now +
           (period -
            Duration::milliseconds(std::clamp<std::int64_t>(passed_ms, 0, period.milliseconds())));
}

Response describe(const Step& step) {
    if (step.id.empty()) return WireError::invalid_request;
    if (step.entry == nullptr) return WireError::transactional_id_not_found;
    Transaction described = step.entry->stored;
    if (step.entry->unmarked) described.partitions = *step.entry->unmarked;
    return described;
}

Listing list(const State& state, WallTime wall) {
    Listing listing;
    for (const auto& [id, entry] : state.entries) {
        const Transaction& stored = entry.stored;
        const std::int64_t age_ms = wall.milliseconds() - stored.started.milliseconds();
        listing.push_back({id, stored.producer.id, stored.phase, age_ms});
    }
    return listing;
}

}  // namespace

// The id counts three times, because the two indexes of the timers also hold it.
std::int64_t bytes_of(const std::string& id, const Transaction& stored) {
    std::int64_t bytes = 400 + 3 * std::ssize(id);
    for (const auto& [topic, indexes] : stored.partitions)
        bytes += 100 + std::ssize(topic) + 40 * std::ssize(indexes);
    return bytes;
}

std::int16_t feature_level(const metadata::Image& image) {
    const auto level = image.features.find(std::string(metadata::transaction_version));
    return level == image.features.end() ? std::int16_t{0} : level->second;
}

// A loaded decision is treated like a new one: it waits for the commit, and then all its markers
// are sent. The log does not say which of them the previous coordinator had written before it
// failed. A second marker finds nothing to end, because the next transaction begins only after the
// completion. A missing one leaves the transaction open in that partition, and blocks its
// read_committed consumers forever. The property `no-hanging-transaction` checks it.
void Coordinator::load(const Record& record, Offset position, const Context& context) {
    replay(record, position, context);
    if (options_.rules.resumption == Resumption::send_markers) return;
    // The rest is a planted mistake.
    if (!is_prepared(record.value->phase)) return;
    state_.uncommitted.pop_back();
    state_.entries.at(record.id).unmarked.emplace();
    state_.timers.set(record.id, context.now);
}

Outcome Coordinator::handle(const Request& request, const Context& context) const {
    const auto found = state_.entries.find(request.id);
    const Step step{options_,
                    context,
                    request.id,
                    found == state_.entries.end() ? nullptr : &found->second,
                    request.unused_id,
                    state_.memory_bytes};
    return std::visit(overloaded{[&](const Describe&) { return Outcome{describe(step)}; },
                                 [&](const List&) { return Outcome{list(state_, context.wall)}; },
                                 [&](const auto& body) { return decide(step, body); }},
                      request.body);
}

std::optional<Record> Coordinator::on_timer(const Context& context) {
    const std::optional<std::string> id = state_.timers.take_due(context.now);
    if (!id) return std::nullopt;
    state_.timers.set(*id, context.now + timer_retry);
    return decide_on_timer({options_, context, *id, &state_.entries.at(*id)});
}

void Coordinator::replay(const Record& record, Offset position, const Context& context) {
    bool was_ongoing = false;
    if (const auto before = state_.entries.extract(record.id)) {
        state_.memory_bytes -= bytes_of(record.id, before.mapped().stored);
        was_ongoing = before.mapped().stored.phase == Phase::ongoing;
    }
    if (!record.value) return state_.timers.cancel(record.id);
    const Transaction& stored = *record.value;
    state_.entries.emplace(record.id, Entry{stored, record.replaced});
    state_.memory_bytes += bytes_of(record.id, stored);
    if (is_prepared(stored.phase)) {
        // The timer of a prepared transaction completes it. If the timeout still ran, it would do
        // so before the markers are written. completion() asserts it.
        state_.timers.cancel(record.id);
        // on_committed() relies on this order.
        CHECK(state_.uncommitted.empty() || state_.uncommitted.back().first <= position);
        state_.uncommitted.emplace_back(position, record.id);
    } else if (stored.phase != Phase::ongoing) {
        state_.timers.set(record.id, deadline(stored.updated, options_.id_expiration, context));
    } else if (!was_ongoing) {
        // This also runs for a loaded transaction. Its producer may have died, and then only the
        // timeout can end it. The invariant `EveryStateEnds` checks it.
        const Duration timeout = Duration::milliseconds(stored.timeout_ms);
        state_.timers.set(record.id, deadline(stored.started, timeout, context));
    }
}

// Suppose that markers were sent as soon as prepare_commit is appended. Partition A gets its commit
// marker, the coordinator crashes, and the record is lost. The next coordinator finds the
// transaction ongoing, aborts it at its timeout, and partition B gets an abort marker. Once the
// record is committed, every later coordinator loads the same decision. The property
// `decision-durable` checks it.
std::vector<Markers> Coordinator::on_committed(Offset end, Instant now) {
    // `after_append` is that planted mistake.
    if (options_.rules.marker_start == MarkerStart::after_append) end = Offset(INT64_MAX);
    std::vector<Markers> due;
    while (!state_.uncommitted.empty() && state_.uncommitted.front().first < end) {
        const std::string id = std::move(state_.uncommitted.front().second);
        state_.uncommitted.pop_front();
        Entry& entry = state_.entries.at(id);
        const Transaction& stored = entry.stored;
        CHECK(is_prepared(stored.phase));
        entry.unmarked = stored.partitions;
        if (stored.partitions.empty()) {
            state_.timers.set(id, now);
            continue;
        }
        const bool commits = stored.phase == Phase::prepare_commit;
        due.push_back({id, stored.producer, commits, stored.client_version, stored.partitions});
    }
    return due;
}

// The completion erases the list of partitions from the log. If it were written after the first
// marker and the coordinator then crashed, its successor would never send the other markers. The
// transaction would stay open in those partitions forever. completion() asserts it.
void Coordinator::on_marked(const std::string& id, const Partitions& partitions, Instant now) {
    const auto entry = state_.entries.find(id);
    // `first_marker` is that planted mistake.
    const bool is_hasty = options_.rules.completion == Completion::first_marker;
    if (entry == state_.entries.end() || !entry->second.unmarked) {
        CHECK(is_hasty, "a transaction is complete only after all its markers");
        return;
    }
    Partitions& unmarked = *entry->second.unmarked;
    for (const auto& [topic, indexes] : partitions) {
        auto& left = unmarked[topic];
        for (const PartitionIndex index : indexes)
            left.erase(index);
        if (left.empty()) unmarked.erase(topic);
    }
    if (unmarked.empty() || is_hasty) state_.timers.set(id, now);
}

}  // namespace glasslog::coordinator::transaction
