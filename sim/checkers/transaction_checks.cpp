#include "sim/checkers/transaction_checks.hpp"

#include "core/coordinator/transaction/driver/transaction_topic.hpp"
#include "core/trace/kinds/tiered.hpp"
#include "core/trace/kinds/transaction.hpp"
#include "sim/properties/groups.hpp"
#include "sim/properties/transactions.hpp"
#include "sim/properties/uncompacted_log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim {

// --- excuses ------------------------------------------------------------------------------------

void TransactionChecks::excuse(ProducerId producer, const std::string& reason) {
    excuses_.try_emplace(producer, reason);
    history_.transactions().excuse(producers_.at(producer).transactional_id, reason);
}

Evidence TransactionChecks::evidence_in(const Partition& where,
                                        ProducerId producer,
                                        const std::string& text) const {
    Evidence evidence{where.name.text() + ": " + text, {.partition = where.name.text()}};
    const auto ledger = producers_.find(producer);
    const TransactionalClient* owner = nullptr;
    for (const auto& [name, client] : history_.transactions().clients()) {
        if (ledger != producers_.end() &&
            client.transactional_id == ledger->second.transactional_id)
            owner = &client;
    }
    if (owner != nullptr) evidence.excuse = owner->excuse;
    if (where.is_ambiguous) evidence.excuse = excuse_for(LossReason::topic_deleted);
    if (evidence.excuse.empty() && excuses_.contains(producer))
        evidence.excuse = excuses_.at(producer);
    return evidence;
}

void TransactionChecks::note(const Property& property,
                             const Partition& where,
                             ProducerId producer,
                             const std::optional<std::string>& text) {
    if (!text) return report_.compared(property);
    report_(property, evidence_in(where, producer, *text));
}

GroupExcuses TransactionChecks::excuses_of(const std::string& id,
                                           const TopicPartition& name) const {
    const GroupRecord& group = conditions_.group_history().groups().at(id);
    const GroupPartition& partition = group.partitions.at(name.text());
    const auto has_results = [](const auto& entry) { return entry.second.has_results; };
    const bool commits_apart = group.has(&ApplicationView::has_committed_apart);
    std::string both;
    if (partition.is_moved) both = "an operator has set the offset of the group";
    if (!std::ranges::all_of(group.applications, has_results))
        both = "a member of the group writes no results";
    if (commits_apart && group.has(&ApplicationView::writes))
        both = "a member of the group commits outside transactions";
    const Promises& promises = history_.promises();
    const std::string again = partition.why_position_is_back;
    GroupExcuses excuses{both.empty() ? again : both, both};
    if (commits_apart && group.has(&ApplicationView::has_committed_later))
        excuses.for_two = "a member commits its results before its offsets";
    if (group.has(&ApplicationView::has_committed_before))
        excuses.for_none = "a member commits its offsets before its results";
    excuses.starts_at_latest = group.has(&ApplicationView::has_started_at_latest);
    // Results that are committed apart from the offsets do not prove that there is an offset.
    const bool may_have_reset =
        commits_apart || !again.empty() || promises.log_start(name) > Offset(0);
    if (excuses.starts_at_latest && may_have_reset)
        excuses.for_none = "a member without a usable offset starts at the end of the log";
    return excuses;
}

// --- during the run -----------------------------------------------------------------------------

TransactionChecks::Partition& TransactionChecks::partition(const TopicPartition& name) {
    Partition& found = partitions_[name];
    found.name = name;
    const std::int32_t incarnation = history_.promises().of_topic(name.topic).incarnation;
    if (found.incarnation == incarnation) return found;
    found = {.name = name,
             .replicas = std::move(found.replicas),
             .incarnation = incarnation,
             .is_check_planned = found.is_check_planned};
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
        [&](const kinds::LogTruncated& e) {
            Offset& high_watermark = of(e).replicas[node].high_watermark;
            high_watermark = std::min(high_watermark, e.to);
        },
        [&](const kinds::LastStableOffsetMoved& e) {
            of(e).replicas[node].held_at = e.is_held ? std::optional(e.to) : std::nullopt;
        },
        [&](const kinds::TransactionChanged& e) {
            const auto open = states_.find(e.transactional_id);
            if (open == states_.end() || e.reason != coordinator::transaction::Cause::timed_out)
                return;
            const TopicPartition& log = coordinator_logs_.at(open->first);
            const WallTime time = conditions_.group_history().are_clocks_exact(log)
                                      ? WallTime::from_milliseconds(wall_ms(world_.now()))
                                      : open->second.started;
            timeouts_[open->first] = {{e.producer_id, e.producer_epoch}, time};
        },
        [&](const kinds::TransactionalBatch& e) {
            if (of(e).replicas[node].is_leader && !brokers().verifies_transactions(node))
                of(e).unverified.emplace(e.producer_id, e.base);
        },
        [&](const kinds::MarkerAppended& e) { see_appended(of(e), e); });
}

// The replica of a deleted topic can still lead, but the model does not find it.
bool TransactionChecks::is_leading(NodeId node, const Partition& where) const {
    return where.replicas.at(node).is_leader &&
           model_.find(node, where.name.topic, where.name.partition);
}

void TransactionChecks::see_appended(Partition& where, const trace::kinds::MarkerAppended& marker) {
    const ProducerLedger& producer = producers_[marker.producer_id];
    const bool may_be_of_operator =
        marker.result == trace::MarkerResult::abort &&
        history_.operations().may_have_aborted(where.name, marker.producer_id);
    if (may_be_of_operator)
        excuse(marker.producer_id, "an operator has aborted a transaction in one partition");
    // No mistake of a client can cause a marker without a decision.
    note(property::decision_durable,
         where,
         may_be_of_operator ? marker.producer_id : no_producer_id,
         marker_is_decided(producer, marker));
}

void TransactionChecks::see_high_watermark(NodeId node, Partition& where, Offset to) {
    if (where.name.topic == metadata_topic) return;
    where.replicas[node].high_watermark = to;
    if (!history_.has_transactions()) return;  // a step may add the first
    const auto found = model_.find(node, where.name.topic, where.name.partition);
    if (!found) return;
    for (const CommittedBatch& batch : found.partition->records.from(where.read_end)) {
        where.read_end = batch.facts.last_offset + 1;
        if (where.name.topic == transaction_topic) see_states(where, batch);
        if (batch.facts.marker) see_marker(where, batch.facts, found.partition->records);
        if (batch.facts.is_transactional && !batch.facts.is_control) see_batch(where, batch.facts);
    }
    // The last stable offset is reported later in this step.
    if (std::exchange(where.is_check_planned, true)) return;
    world_.at(world_.now(), [this, &where] { check_stable_offsets(where); });
}

void TransactionChecks::see_states(const Partition& log, const CommittedBatch& batch) {
    const coordinator::transaction::Transactions before = states_;
    const auto applied = apply_batch(*protocol::BatchView::read(batch.bytes.view()), states_);
    if (!applied) report_(property::decision_durable, applied.error().text());
    for (const auto& [id, earlier] : before) {
        const auto found = states_.find(id);
        const auto* const next = found == states_.end() ? nullptr : &found->second;
        if (next != nullptr && *next == earlier) continue;
        if (next == nullptr) history_.transactions().expired(id);
        // A deposed coordinator's timer can propose the abort that its successor has just written
        // for an InitProducerId. Only the time tells the two records apart.
        const auto [aborted, time] = timeouts_[id];
        const bool has_timed_out =
            next != nullptr && next->phase == coordinator::transaction::Phase::prepare_abort &&
            aborted == next->producer && (time == earlier.started || time == next->updated);
        const bool are_clocks_exact = conditions_.group_history().are_clocks_exact(log.name);
        report_(property::transaction_state_follows,
                state_follows({id, earlier, next, has_timed_out, are_clocks_exact}));
    }
    for (const auto& [id, state] : states_) {
        if (before.contains(id) && before.at(id) == state) continue;
        // With transaction.version 0, a record does not name the previous producer id.
        coordinator::transaction::Transaction whole = state;
        if (before.contains(id) && before.at(id).next_id == state.producer.id)
            whole.previous_id = before.at(id).producer.id;
        see_state(log, id, whole);
    }
}

void TransactionChecks::see_state(const Partition& log,
                                  const std::string& id,
                                  const coordinator::transaction::Transaction& state) {
    // The completion of a transaction that has used the last epoch has the next producer id.
    if (state.previous_id != state.producer.id && producers_.contains(state.previous_id))
        producers_[state.previous_id].advance(state);
    ProducerLedger& producer = producers_[state.producer.id];
    producer.transactional_id = id;
    coordinator_logs_[id] = log.name;
    if (is_prepared(producer.stored.phase))
        report_(property::decision_durable, decision_is_kept(producer, state));
    producer.advance(state);
}

void TransactionChecks::see_batch(Partition& where, const log::BatchFacts& facts) {
    const ProducerId id = facts.producer_id;
    const ProducerLedger& producer = producers_[id];
    const auto [open, is_first] =
        where.ledger.open.try_emplace(id, OpenTransaction{facts.base_offset, producer.number});
    open->second.batches.emplace(facts.last_offset, facts.base_offset);
    if (is_first && where.incarnation > 0 && !where.is_ambiguous)
        where.is_ambiguous = brokers().has_former_topic(no_node, where.name.topic);
    const auto outside = added_before_data(producer, where.name, facts);
    // Only the verification stops a late batch (KIP-890). A batch is also late if it follows its
    // marker while the coordinator still waits for other markers.
    const bool follows_marker =
        is_prepared(producer.stored.phase) && where.last_ended[id] == producer.number;
    if (where.unverified.erase({id, facts.base_offset}) > 0 && (outside || follows_marker))
        excuse(id, "transaction.partition.verification.enable is false");
    note(property::added_before_data, where, id, outside);
    if (is_first) return;
    note(property::marker_matches_decision,
         where,
         id,
         marker_precedes_next(producer, open->second, facts));
}

void TransactionChecks::see_marker(Partition& where,
                                   const log::BatchFacts& facts,
                                   const UncompactedLog& records) {
    const ProducerId id = facts.producer_id;
    if (const auto ended = where.ledger.open.extract(id)) {
        note(property::marker_matches_decision,
             where,
             id,
             marker_matches_decision(producers_[id], ended.mapped(), facts));
    }
    // A partition forgets a producer, and the epoch of its coordinator, when its last batch is
    // deleted, or is older than producer.id.expiration.ms.
    const auto is_remembered = [&](Offset marker) {
        const std::span<const CommittedBatch> later = records.from(marker);
        return marker >= history_.promises().log_start(where.name) && !later.empty() &&
               later.front().age_ms(world_.now()) < model_.producer_expiration_ms();
    };
    const auto last = where.last_markers.find(id);
    // The partition alone keeps this rule, so nothing that a client or an operator does excuses it.
    if (last != where.last_markers.end() && is_remembered(last->second)) {
        note(property::coordinator_fenced,
             where,
             no_producer_id,
             coordinator_fenced(where.ledger, facts));
    }
    where.ledger.coordinator_epochs[id] = facts.marker->coordinator_epoch;
    where.last_markers[id] = facts.base_offset;
    where.last_ended[id] = producers_[id].number;
}

void TransactionChecks::check_stable_offsets(Partition& where) {
    where.is_check_planned = false;
    for (const auto& [node, replica] : where.replicas) {
        if (!is_leading(node, where) || replica.high_watermark != where.read_end) continue;
        const StableOffsets reported{replica.log_start,
                                     replica.held_at.value_or(replica.high_watermark),
                                     replica.high_watermark};
        const auto wrong = last_stable_offset_exact(producers_, where.ledger, reported);
        const bool has_transactions = !where.ledger.open.empty() || !where.last_markers.empty();
        if (wrong || has_transactions)
            note(property::last_stable_offset_exact, where, no_producer_id, wrong);
    }
}

void TransactionChecks::see_history() {
    report_wrong_reads(history_, report_);
}

// --- at the end ---------------------------------------------------------------------------------

std::vector<TransactionChecks::Unfinished> TransactionChecks::unfinished() const {
    std::vector<Unfinished> found;
    const auto is_due = [this](ProducerId id, std::int64_t number) {
        return last_due_.contains(id) && number <= last_due_.at(id);
    };
    for (const auto& [name, one] : partitions_) {
        if (one.incarnation != history_.promises().of_topic(name.topic).incarnation) continue;
        for (const auto& [id, open] : one.ledger.open)
            found.push_back({evidence_in(one, id, hanging_text(producers_.at(id), open)),
                             is_due(id, open.number)});
        for (const auto& [node, replica] : one.replicas) {
            if (!replica.held_at || !is_leading(node, one) || !one.ledger.open.empty()) continue;
            const std::string text =
                fmt::format("the last stable offset of the leader stays at {}", *replica.held_at);
            found.push_back({evidence_in(one, no_producer_id, text), true});
        }
    }
    for (const auto& [id, producer] : producers_) {
        if (const auto text = no_hanging_transaction(producer))
            found.push_back({{.text = *text}, is_due(id, producer.number)});
    }
    return found;
}

void TransactionChecks::make_due() {
    for (const auto& [id, producer] : producers_)
        last_due_[id] = producer.number;
}

bool TransactionChecks::have_due_ended() const {
    return std::ranges::none_of(unfinished(), [](const Unfinished& one) {
        return one.is_due && one.evidence.excuse.empty();
    });
}

// Only a leader that has committed its whole log shows whether a loss has taken a marker.
bool TransactionChecks::have_all_ended() const {
    const auto is_known = [this](const Partition& one) {
        if (one.last_markers.empty() || history_.promises().of(one.name).losses.empty())
            return true;
        if (one.incarnation != history_.promises().of_topic(one.name.topic).incarnation)
            return true;
        const Offset end(conditions_.partition(one.name.text()).log_end);
        return std::ranges::any_of(one.replicas, [&](const auto& entry) {
            const auto& [node, replica] = entry;
            return is_leading(node, one) &&
                   std::max(replica.high_watermark, replica.log_start) >= end;
        });
    };
    return unfinished().empty() &&
           std::ranges::all_of(partitions_, [&](const auto& one) { return is_known(one.second); });
}

void TransactionChecks::check_hanging(const std::string& obstacle) {
    for (const auto& [id, producer] : producers_)
        report_.compared(property::no_hanging_transaction, producer.number);
    for (auto& [evidence, is_due] : unfinished()) {
        if (evidence.excuse.empty() && !is_due) evidence.excuse = obstacle;
        if (!evidence.excuse.empty()) history_.transactions().set_obstacle(evidence.excuse);
        report_(property::no_hanging_transaction, evidence);
    }
}

void TransactionChecks::conclude() {
    if (!history_.is_audited() || !history_.has_transactions()) return;
    GroupPositions committed;
    for (const auto& [id, group] : conditions_.group_history().groups()) {
        for (const auto& [name, one] : group.partitions)
            committed[{id, one.name}] = group.position(name);
    }
    check_transactions(history_, committed, report_, [this](const auto& group, const auto& name) {
        return excuses_of(group, name);
    });
}

}  // namespace glasslog::sim
