#include "sim/checkers/transaction_checks.hpp"

#include "core/coordinator/transaction/driver/transaction_topic.hpp"
#include "core/coordinator/transaction/machine/log_format.hpp"
#include "core/trace/kinds/tiered.hpp"
#include "core/trace/kinds/transaction.hpp"
#include "sim/properties/transactions.hpp"

#include <fmt/format.h>

#include <utility>

namespace glasslog::sim {

void TransactionChecks::note(const Property& property,
                             const Partition& where,
                             const std::optional<std::string>& text) {
    if (text) report_(property, where.name.text() + ": " + *text, {.partition = where.name.text()});
}

TransactionChecks::Partition& TransactionChecks::partition(const TopicPartition& name) {
    Partition& found = partitions_[name];
    found.name = name;
    return found;
}

void TransactionChecks::see(NodeId node, const trace::AnyKind& kind) {
    namespace kinds = trace::kinds;
    const auto of = [this](const auto& e) -> Partition& {
        return partition({e.topic, e.partition});
    };
    if (kind.is<kinds::NodeCrashed>() || kind.is<kinds::NodeStopped>()) {
        for (auto& [name, one] : partitions_)
            one.replicas.erase(node);
    }
    kind.match(
        [&](const kinds::LogOpened& e) { of(e).replicas[node] = {.log_start = e.log_start}; },
        [&](const kinds::PartitionDeleted& e) { of(e).replicas.erase(node); },
        [&](const kinds::LogStartMoved& e) { of(e).replicas[node].log_start = e.to; },
        [&](const kinds::StartedFromStore& e) { of(e).replicas[node].log_start = e.log_start; },
        [&](const kinds::LeaderChanged& e) { of(e).replicas[node].is_leader = e.leader == node; },
        [&](const kinds::HighWatermarkMoved& e) { see_high_watermark(node, of(e), e.to); },
        [&](const kinds::LastStableOffsetMoved& e) {
            of(e).replicas[node].held_at = e.is_held ? std::optional(e.to) : std::nullopt;
        },
        [&](const kinds::MarkerAppended& e) {
            note(property::decision_durable,
                 of(e),
                 marker_is_decided(producers_[e.producer_id], e));
        });
}

void TransactionChecks::see_high_watermark(NodeId node, Partition& where, Offset to) {
    if (where.name.topic == "__cluster_metadata") return;
    where.replicas[node].high_watermark = to;
    const Offset before = where.log.end();
    where.log.read(world_.disk(node),
                   folder_of(world_.disk(node), where.name.text()),
                   to,
                   world_.now());
    for (const CommittedBatch& batch : where.log.from(before)) {
        if (where.name.topic == coordinator::transaction_topic) see_states(batch);
        if (batch.facts.marker) see_marker(where, batch.facts);
        if (batch.facts.is_transactional && !batch.facts.is_control) see_batch(where, batch.facts);
    }
    // The last stable offset is reported later in this step.
    if (std::exchange(where.is_check_planned, true)) return;
    world_.at(world_.now(), [this, &where] { check_stable_offsets(where); });
}

void TransactionChecks::see_states(const CommittedBatch& batch) {
    coordinator::transaction::Transactions states;
    const auto applied = apply_batch(*protocol::BatchView::read(batch.bytes.view()), states);
    if (!applied)
        report_(property::decision_durable, "__transaction_state: " + applied.error().text());
    for (const auto& [id, state] : states) {
        // The completion of a transaction that has used the last epoch has the next producer id.
        if (state.previous_id != state.producer.id && producers_.contains(state.previous_id))
            producers_[state.previous_id].advance(state);
        ProducerLedger& producer = producers_[state.producer.id];
        producer.transactional_id = id;
        report_(property::decision_durable, decision_is_kept(producer, state));
        producer.advance(state);
    }
}

void TransactionChecks::see_batch(Partition& where, const log::BatchFacts& facts) {
    const ProducerLedger& producer = producers_[facts.producer_id];
    note(property::added_before_data, where, added_before_data(producer, where.name, facts));
    const OpenTransaction begun{facts.base_offset, producer.number};
    const OpenTransaction& open =
        where.ledger.open.try_emplace(facts.producer_id, begun).first->second;
    note(property::marker_matches_decision, where, marker_precedes_next(producer, open, facts));
}

void TransactionChecks::see_marker(Partition& where, const log::BatchFacts& facts) {
    const auto ended = where.ledger.open.extract(facts.producer_id);
    if (!ended.empty()) {
        note(property::marker_matches_decision,
             where,
             marker_matches_decision(producers_[facts.producer_id], ended.mapped(), facts));
    }
    note(property::coordinator_fenced, where, coordinator_fenced(where.ledger, facts));
    where.ledger.coordinator_epochs[facts.producer_id] = facts.marker->coordinator_epoch;

    GroupHistory& groups = conditions_.group_history();
    groups.hide(where.name, facts.base_offset);
    if (ended.empty() || facts.marker->kind == log::EndMarker::Kind::commit) return;
    for (const CommittedBatch& batch : where.log.from(ended.mapped().first)) {
        if (batch.marker != facts.base_offset) continue;
        for (const FileRecord& record : batch.records)
            groups.hide(where.name, record.offset);
    }
}

void TransactionChecks::check_stable_offsets(Partition& where) {
    where.is_check_planned = false;
    for (const auto& [node, replica] : where.replicas) {
        if (!replica.is_leader || replica.high_watermark != where.log.end()) continue;
        const StableOffsets reported{replica.log_start,
                                     replica.held_at.value_or(replica.high_watermark),
                                     replica.high_watermark};
        note(property::last_stable_offset_exact,
             where,
             last_stable_offset_exact(producers_, where.ledger, reported));
    }
}

void TransactionChecks::see_history() {
    report_(property::no_precommitted_read, history_.transactions().precommitted_read());
    report_(property::no_aborted_read, history_.transactions().aborted_read());
}

std::optional<Evidence> TransactionChecks::unfinished() const {
    const auto in = [](const TopicPartition& name, const std::string& text) {
        return Evidence{name.text() + ": " + text, {.partition = name.text()}};
    };
    for (const auto& [name, one] : partitions_) {
        if (const auto text = no_hanging_transaction(producers_, one.ledger))
            return in(name, *text);
        // The ledger has every marker that was committed, also one that an unclean election lost.
        for (const auto& [node, replica] : one.replicas) {
            if (!replica.is_leader || !replica.held_at) continue;
            return in(
                name,
                fmt::format("the last stable offset of the leader stays at {}", *replica.held_at));
        }
    }
    if (const auto text = no_hanging_transaction(producers_)) return Evidence{*text};
    return std::nullopt;
}

void TransactionChecks::check_hanging() {
    report_(property::no_hanging_transaction, unfinished());
}

void TransactionChecks::conclude() {
    if (!history_.is_audited()) return;
    GroupPositions committed;
    for (const auto& [id, group] : conditions_.group_history().groups()) {
        for (const auto& [name, one] : partitions_)
            committed[{id, name}] = group.newest().committed(name.text());
    }
    check_transactions(history_, committed, report_);
}

}  // namespace glasslog::sim
