// A follower appends what the leader returns, and removes records that the leader does not have.
// Sources: KIP-101, KIP-279, KIP-320, KIP-595; docs/explanation/replication.md, "Followers".

#include "core/base/check.hpp"
#include "core/replication/partition/isr.hpp"
#include "core/replication/partition/next_request.hpp"
#include "core/replication/partition/stepper.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::replication {
namespace {

// True if the last records here are from an earlier leader, and this leader has deleted their
// offsets before it could compare them. Suppose that it had a transaction marker at 9, where this
// replica has another record. The marker would never arrive, and the open transaction would hold
// the last stable offset here for ever. And as a leader, this replica would take the retry of that
// record for a duplicate. The properties `transactions-sound` and `producer-state-kept` check it.
// Records without a producer must go, too. A new log start would hide them only in memory, and
// after a crash they would be back, below the high watermark. The scenario `uncompared-records`
// checks it.
bool has_uncompared_records(const State& state, const Replicated& response) {
    if (state.leader_log_start != no_offset || state.log_start == state.log_end ||
        response.log_start < state.log_end)
        return false;
    const LeaderEpoch next =
        response.batches.empty() ? state.leader_epoch : response.batches.front().leader_epoch;
    return last_fetched_epoch(state) < next;
}

}  // namespace

void Stepper::on(const Follow& event) {
    CHECK(event.epoch >= state_.leader_epoch, "{} after {}", event.epoch, state_.leader_epoch);
    // In ZooKeeper mode, StopReplica takes the leader away within an epoch.
    const bool is_known = state_.role == Role::follower && event.epoch == state_.leader_epoch &&
                          event.leader == state_.leader;
    state_.replicas = event.replicas;
    state_.isr = event.isr;
    state_.partition_epoch = event.partition_epoch;
    if (is_known) return;
    stop_leading();
    state_.role = Role::follower;
    state_.leader = event.leader;
    state_.leader_epoch = event.epoch;
    // What the former leader has reported says nothing about the log of this one.
    state_.leader_high_watermark = state_.high_watermark;
    state_.leader_log_start = no_offset;
    state_.resume_at = no_offset;
    state_.began_outside_isr = !is_member(event.isr, event.self);
    effects_.follows = event.leader;
    wake_watchers();
    drop_uncompared_transactions();

    // Only a planted mistake truncates here. A follower learns the high watermark one Fetch late: B
    // confirms offset 9, which A then commits, but B still knows a high watermark of 9. If B
    // truncated to that and were elected next, the record would be lost (KIP-101). The property
    // `leader-candidate-complete` checks it.
    if (rules_.truncation == TruncationRule::own_high_watermark) {
        truncate_to(state_.high_watermark);
    }
}

// An empty log has no record to compare, but its deleted records can leave a transaction open.
// Suppose that it began at 0, and that this log is empty at 2, by a deletion, a cut or a power
// loss. After an unclean election, the leader may have had the marker at 1, or never get one. The
// last stable offset here would stay at 2 for ever. A member of the ISR has missed no such
// election, and keeps its producers. Any other replica restarts before it fetches, and then knows
// as much as a new one. The scenarios `cut-at-an-outdated-high-watermark` and
// `empty-with-an-open-transaction` check it.
void Stepper::drop_uncompared_transactions() {
    const bool has_leader = state_.role == Role::follower && state_.leader != no_node;
    if (!has_leader || state_.is_failed || !state_.began_outside_isr) return;
    if (state_.log_start == state_.log_end && state_.producers.first_open_transaction())
        restart_at(state_.log_end);
}

// True if the response answers the request that this replica would send at present. Suppose that
// A's response with offset 5 arrives when B leads, with another record at 5. It must not be
// appended, and a late order to truncate must not remove records that B has committed since. The
// fetcher does not prevent this: it drops the partition only in a later task, and keeps it if the
// same broker leads again. During a truncation, the log end is about to change, so no response fits
// it. The property `prefix-after-reconcile` checks it.
bool Stepper::is_current(const Requested& requested) const {
    return state_.role == Role::follower && !state_.is_failed && !state_.is_truncating &&
           requested == next_request(state_);
}

// A Fetch at 10 confirms offset 9, and the leader may commit it. If that record were still in
// memory, a crash of this process would lose the copy; if it still waited for a sync that
// flush.messages demands, a power loss would. The fetcher waits only for the write of its own last
// response: it knows nothing of syncs, or of what the fetcher of the former leader has begun to
// write. `check_invariants` asserts it.
bool may_fetch(const State& state) {
    return state.role == Role::follower && state.leader != no_node && !state.is_failed &&
           !state.is_truncating && state.local_end == state.log_end;
}

Requested next_request(const State& state) {
    return {state.leader_epoch, std::max(state.log_end, state.resume_at)};
}

// The leader compares logs by this epoch. If a follower sent the epoch that it knows from the
// metadata instead, records that it has from a deposed leader would pass for those of the new one.
// The property `prefix-after-reconcile` checks it.
LeaderEpoch last_fetched_epoch(const State& state) {
    if (state.log_end == state.log_start) return no_leader_epoch;
    return state.epochs.epoch_at(state.log_end - 1).value_or(no_leader_epoch);
}

// Batches must not overlap the log, and their epochs must neither decrease nor exceed the leader's.
// Otherwise an offset and an epoch would not identify a record, and comparing the last record would
// not compare the logs. Gaps are allowed, because compaction leaves them. A correct leader never
// sends such batches, so this guards against a faulty peer, and against damage to offsets and
// epochs, which the CRC does not cover. The fetcher drops the response and asks again.
std::optional<std::string> complaint(const State& state, const Replicated& response) {
    Offset end = state.log_end;
    LeaderEpoch epoch = last_fetched_epoch(state);
    // The leader's log can start inside a batch. Then the records here are deleted there.
    const bool is_empty = state.log_end == state.log_start || response.log_start >= state.log_end;
    for (const log::BatchFacts& batch : response.batches) {
        const bool may_begin_earlier = is_empty && &batch == &response.batches.front();
        if (batch.base_offset < end && !may_begin_earlier)
            return fmt::format("a batch begins at {}, but the log ends at {}",
                               batch.base_offset,
                               end);
        if (batch.leader_epoch < epoch || batch.leader_epoch > state.leader_epoch)
            return fmt::format(
                "the batch at {} has the leader epoch {} after {}; the leader has {}",
                batch.base_offset,
                batch.leader_epoch,
                epoch,
                state.leader_epoch);
        end = batch.last_offset + 1;
        epoch = batch.leader_epoch;
    }
    return std::nullopt;
}

void Stepper::on(const Replicated& event) {
    if (!is_current(event.requested)) return;
    CHECK(!complaint(state_, event), "the driver rejects these batches");
    const bool begins_earlier =
        !event.batches.empty() && event.batches.front().base_offset < state_.log_end;
    if (begins_earlier) return resume_inside(event.batches.front().base_offset);
    // The leader has deleted all of these records, so dropping them loses nothing. The planted
    // mistake UncomparedRule::kept keeps them, and with them the open transaction.
    if (rules_.uncompared == UncomparedRule::restarts_log && has_uncompared_records(state_, event))
        return restart_at(state_.log_end);
    for (const log::BatchFacts& batch : event.batches)
        record_batch(batch);
    effects_.append_replicated = !event.batches.empty();
    if (!event.batches.empty()) state_.resume_at = no_offset;
    state_.leader_high_watermark = event.high_watermark;
    state_.leader_log_start = event.log_start;
    advance_high_watermark();
    follow_log_start();
}

// A follower deletes what the leader has deleted, but only up to its own high watermark. A response
// can bring the records 7 to 9 together with a log start of 10. Until they are written, that start
// would lie beyond what this replica has, so advance_local_end() calls this again. `move_log_start`
// asserts it. A running truncation sets the log start itself.
void Stepper::follow_log_start() {
    const Offset to = std::min(state_.leader_log_start, state_.high_watermark);
    if (state_.role != Role::follower || state_.is_truncating || to <= state_.log_start) return;
    effects_.advance_log_start = to;
    move_log_start(to);
}

// The leader's log starts inside a batch, and this replica has no record above this start: it
// stores the whole batch, and then moves its log start.
void Stepper::resume_inside(Offset base) {
    restart_at(base);
    state_.resume_at = state_.log_end;
}

// Removes all records, and the state of their producers.
void Stepper::restart_at(Offset start) {
    state_.resume_at = no_offset;
    state_.is_truncating = true;
    effects_.truncate = Truncate{.restart_at = start};
}

void Stepper::on(const Diverged& event) {
    if (!is_current(event.requested)) return;

    // The logs agree at most up to the earlier of the two ends of the epoch. If epoch 1 ends at 10
    // on the leader and at 8 here, then 8 and 9 are from a later epoch that the leader lacks, and
    // must go. If this replica has no records of the leader's epoch, it falls back to the end of
    // its next lower one and asks again, because that epoch may differ, too (KIP-279). The property
    // `prefix-after-reconcile` checks it.
    const log::EpochEnd own = state_.epochs.end_offset_for(event.end.epoch, state_.log_end);
    // If this replica knows no end for that epoch, only the leader's end is left to go by.
    if (own.epoch == no_leader_epoch) return truncate_to(event.end.end);
    truncate_to(own.epoch == event.end.epoch ? std::min(own.end, event.end.end) : own.end);
}

// The leader has deleted all that this replica needs, or has fewer records and could not compare
// epochs, as with an empty log here; otherwise it answers with Diverged. Without this step, the
// follower would repeat the refused Fetch for ever. Nothing is lost: the current leader has every
// committed record, so those beyond its end can go, and those below its start are deleted for all
// replicas.
void Stepper::on(const LeaderRange& event) {
    if (!is_current(event.requested)) return;
    if (event.end < state_.log_end) return truncate_to(event.end);
    if (event.start > state_.log_end) restart_at(event.start);
}

// The log restarts only beyond its own end, so that the store has the leader's records for every
// offset that is dropped. A restart at 5 with a log end of 10 would drop 5 to 9, which this replica
// has confirmed. This is a second line of defence: a leader sends a follower to the store only if a
// copied segment ends beyond its offset (fetch_reply), but the segment is chosen later, from the
// answers to other requests. `Replica::truncate_log` asserts it.
void Stepper::on(const MovedToStore& event) {
    if (is_current(event.requested) && event.end > state_.log_end) restart_at(event.end);
}

void Stepper::truncate_to(Offset end) {
    CHECK(state_.role == Role::follower, "a leader never truncates its log");
    // The planted mistake truncates at each change of the leader, often with nothing to remove.
    if (end >= state_.log_end && rules_.truncation == TruncationRule::own_high_watermark) return;
    state_.is_truncating = true;
    effects_.truncate = Truncate{.end = std::max(std::min(end, state_.log_end), Offset(0))};
}

}  // namespace glasslog::replication
