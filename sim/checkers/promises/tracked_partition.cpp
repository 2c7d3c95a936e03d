#include "sim/checkers/promises/tracked_partition.hpp"

#include "core/metadata/image/node_sets.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::sim {

TrackedPartition::TrackedPartition(TopicPartition its_name,
                                   PartitionFate& its_fate,
                                   bool keeps_bytes)
    : name(std::move(its_name)),
      text(name.text()),
      fate(its_fate),
      records(its_fate, keeps_bytes),
      first_loss_(its_fate.losses.size()) {}

bool TrackedPartition::is_complete(const ReplicaLog& log) const {
    return log.end >= committed.end() && committed.missing_in(log, fate.compacted_end) == nullptr;
}

std::optional<LossReason> TrackedPartition::why_exposed(
    std::map<NodeId, LossReason> victims) const {
    for (const auto& [machine, replica] : replicas) {
        if (replica.shortage) victims[replica.broker] = replica.shortage->reason;
    }
    std::erase_if(victims,
                  [&](const auto& one) { return !metadata::contains(state.replicas, one.first); });
    if (victims.empty()) return std::nullopt;
    const auto can_take_over = [&](NodeId node) {
        const auto own = replicas.find(node);
        return !victims.contains(node) &&
               (metadata::contains(guardians, node) ||
                (compares_logs && own != replicas.end() && is_complete(own->second.log)));
    };
    if (victims.size() == 1 && std::ranges::any_of(state.replicas, can_take_over))
        return std::nullopt;
    return victims.begin()->second;
}

// A replica confirms a record only while fewer than flush.messages records are unsynced. So a power
// loss or a failed sync leaves it short only of so many, whatever the files show.
void TrackedPartition::damage(TrackedReplica& replica, LossReason reason) const {
    if (spares_synced_data(replica.damage) || is_other_disk(reason)) replica.damage = reason;
    const Offset confirmed = std::min(replica.log.end, committed.end());
    const bool has_unsynced = reason == LossReason::failed_sync || replica.synced < replica.log.end;
    const bool is_guardian = metadata::contains(guardians, replica.broker);
    if (spares_synced_data(reason) &&
        (replica.flush_messages == 1 || !has_unsynced ||
         (is_guardian && confirmed - replica.synced >= replica.flush_messages)))
        return;
    const Shortage before =
        replica.shortage.value_or(Shortage{.reason = reason, .former_end = Offset(0)});
    replica.shortage = {is_other_disk(reason) ? reason : before.reason,
                        state.leader_epoch,
                        reason == LossReason::clone ? Offset(INT64_MAX)
                                                    : std::max(before.former_end, replica.log.end),
                        before.is_damage || reason == LossReason::bit_rot};
}

// A crash can interrupt the deletion of a replica, or the restart of a log that has fallen behind
// the log start or the local tier.
void TrackedPartition::reopen(TrackedReplica& replica, ReplicaLog recovered, Offset log_start) {
    const ReplicaLog& former = replica.log;
    Offset owed = former.high_watermark;
    if (!losses().empty()) owed = std::min(owed, std::ranges::min(losses(), {}, &Loss::from).from);
    if (replica.is_unassigned || former.end < std::max(fate.log_start, local_start_max))
        owed = Offset(0);
    // An empty replica that cannot be elected may be on its way back to the leader's log start.
    if (replica.log_start >= former.end && std::ranges::count(guardians, replica.broker) == 0)
        owed = Offset(0);
    replica.recovery = {replica.damage, owed, replica.synced};
    // A replica that was sent back saves its lower start only afterwards, so a crash can restore
    // the former one. Nothing is deleted by that, unless the replica has appended meanwhile.
    const bool has_new_start =
        log_start > replica.log_start && log_start != replica.former_start && !replica.damage;
    recovered.leader_epoch = former.leader_epoch;
    replica.log = std::move(recovered);
    replica.log_start = log_start;
    replica.local_start = Offset(0);
    replica.synced = replica.opened_end = replica.log.end;
    replica.synced_max = std::max(replica.synced_max, replica.log.end);
    replica.failed_segment.reset();
    replica.damage.reset();
    if (replica.is_damaged()) replica.damage = LossReason::bit_rot;
    replica.is_unassigned = false;
    replica.limits = {};
    replica.flush_messages = 1;
    ++replica.generation;
    if (has_new_start) move_log_start(replica, log_start);
}

void TrackedPartition::take_over(TrackedReplica& replica, Instant now) {
    const LeaderEpoch epoch = replica.log.leader_epoch;
    if (epoch >= leader_epoch) {
        if (const auto reason = std::exchange(exposure, {})) give_up(replica, *reason, now);
        leader = replica.machine;
        leader_epoch = epoch;
        fate.log_start = std::max(fate.log_start, replica.log_start);
    }
    const auto later = std::ranges::upper_bound(fate.terms, epoch, {}, &LeaderTerm::epoch);
    fate.terms.insert(later, {epoch, replica.log.end, replica.log.end, committed.end()});
}

// The loss is noted even if it is empty, because the former leader may go on committing.
void TrackedPartition::give_up(const TrackedReplica& replica, LossReason reason, Instant now) {
    const Offset from = committed.agreed_end(replica.log, fate.compacted_end);
    fate.losses.push_back({reason, from, committed.end(), now, replica.log.leader_epoch});
    if (from == committed.end()) return;
    committed.cut_to(from);
    records.cut_to(from);
    fate.log_start = std::min(fate.log_start, from);
    for (auto& [machine, one] : replicas)
        ++one.generation;
}

bool TrackedPartition::accepts_commit(const TrackedReplica& replica, Instant now) {
    for (Loss& loss : std::span(fate.losses).subspan(first_loss_)) {
        if (replica.log.leader_epoch >= loss.epoch) continue;
        if (replica.log.high_watermark <= loss.from) return false;
        loss.to = std::max(loss.to, replica.log.high_watermark);
        loss.at = now;
        return false;
    }
    return true;
}

// A replica that has not learnt of a loss yet deletes other records than those of the leader.
void TrackedPartition::move_log_start(TrackedReplica& replica, Offset start) {
    replica.log_start = start;
    for (const Loss& loss : losses()) {
        if (replica.log.leader_epoch < loss.epoch) start = std::min(start, loss.from);
    }
    fate.log_start = std::max(fate.log_start, start);
}

}  // namespace glasslog::sim
