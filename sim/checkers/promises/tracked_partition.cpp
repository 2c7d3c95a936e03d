#include "sim/checkers/promises/tracked_partition.hpp"

#include "core/metadata/configs/configs.hpp"
#include "core/metadata/image/node_sets.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::sim {
namespace {

// True if the controller has chosen to elect such a replica.
bool is_beyond_protection(LossReason reason) {
    return reason == LossReason::unclean_election;
}

// True if the next start of the broker shows that it may have lost records.
bool is_shown_by_start(LossReason reason) {
    return reason == LossReason::power_loss || reason == LossReason::disk_replaced ||
           reason == LossReason::disk_restored || reason == LossReason::bit_rot;
}

}  // namespace

TrackedPartition::TrackedPartition(TopicPartition its_name,
                                   PartitionFate& its_fate,
                                   bool keeps_bytes)
    : name(std::move(its_name)),
      text(name.text()),
      fate(its_fate),
      records(its_fate, keeps_bytes),
      first_loss_(its_fate.losses.size()) {}

// A broker that may have lost data leads only if no other guardian is left, and no running replica
// has more of the committed records (KIP-966). In ZooKeeper mode it stays in the ISR, without
// leading, until the controller has seen its registration.
std::optional<LossReason> TrackedPartition::why_incomplete(const TrackedReplica& replica) const {
    const bool is_alone = metadata::without(guardians, {replica.broker}).empty() ||
                          (replica.leads() && replica.log.leader_epoch <= replica.last_alone);
    if (!replica.shortage) return is_alone ? why_nobody_has_more(replica) : std::nullopt;
    const LossReason reason = replica.shortage->reason;
    if (is_beyond_protection(reason)) return reason;
    if (must_wait_for_repair(replica)) return std::nullopt;
    if (!compares_logs || !replica.leads() || !is_shown_by_start(reason))
        return is_alone || is_zookeeper_mode ? std::optional(reason) : std::nullopt;
    const bool is_outdone = std::ranges::any_of(replicas, [&](const auto& entry) {
        const bool is_awaited = entry.second.log.is_open || !may_have_stopped_waiting;
        return is_awaited && has_more(entry.second, replica);
    });
    const bool may_skip_logs = loosest.allows_unclean_election || was_elected_uncleanly;
    return is_alone && (!is_outdone || may_skip_logs) ? std::optional(reason) : std::nullopt;
}

bool TrackedPartition::has_more(const TrackedReplica& one, const TrackedReplica& other) const {
    if (one.damage || one.is_unassigned || one.machine != one.broker) return false;
    // A partial repair replaces the damaged file, but the log still cannot lead.
    if (one.shortage && (one.awaits_repair || must_wait_for_repair(one))) return false;
    return committed.agreed_end(one.log, fate.compacted_end) >
           committed.agreed_end(other.log, fate.compacted_end);
}

// The most complete log can be one that was out of sync, if faults have hit all better ones.
std::optional<LossReason> TrackedPartition::why_nobody_has_more(
    const TrackedReplica& replica) const {
    if (!compares_logs || committed.agreed_end(replica.log, fate.compacted_end) >= committed.end())
        return std::nullopt;
    std::optional<LossReason> reason;
    for (const auto& [machine, other] : replicas) {
        if (has_more(other, replica)) return std::nullopt;
        if (!reason && other.shortage && other.shortage->reason != LossReason::unclean_election)
            reason = other.shortage->reason;
    }
    return reason;
}

bool TrackedPartition::is_candidate(const TrackedReplica& replica) const {
    return metadata::contains(guardians, replica.broker) ||
           metadata::contains(state.last_known_elr, replica.broker);
}

// Only damage above the synced end looks like a torn write.
bool TrackedPartition::must_wait_for_repair(const TrackedReplica& replica) const {
    const std::optional<Offset> claimed = replica.shortage->claimed_end;
    return claimed && replica.log.end < std::min(*claimed, committed.end());
}

// Replicas repair each other if their damage is in different places. Compaction can leave them
// with different batches.
bool TrackedPartition::is_beyond_repair(const TrackedReplica& replica) const {
    // The others have lost committed records, too, or the controller can elect none of them.
    const auto can_take_over = [&](const auto& entry) {
        const TrackedReplica& other = entry.second;
        return other.broker != replica.broker &&
               committed.agreed_end(other.log, fate.compacted_end) >= committed.end() &&
               (is_candidate(other) || (compares_logs && state.leader == no_node));
    };
    const bool has_other_leader = state.leader != no_node && state.leader != replica.broker;
    if (replica.awaits_repair && !has_other_leader && std::ranges::none_of(replicas, can_take_over))
        return true;
    const auto helps = [&](const auto& entry) {
        const TrackedReplica& other = entry.second;
        if (other.broker == replica.broker || !is_candidate(other)) return false;
        if (other.wounds.empty()) return true;
        if (other.has_lost_claims || replica.has_lost_claims || loosest.is_compacting) return false;
        return std::ranges::none_of(other.wounds, [&](const auto& theirs) {
            return std::ranges::any_of(replica.wounds, [&](const auto& own) {
                return own.second.from < theirs.second.to && theirs.second.from < own.second.to;
            });
        });
    };
    return !replica.wounds.empty() && std::ranges::none_of(replicas, helps);
}

std::optional<LossReason> TrackedPartition::why_astray(const TrackedReplica& replica) const {
    if (!replica.wounds.empty() || replica.awaits_repair) return LossReason::bit_rot;
    const Loss* const loss = pending_loss(replica);
    return loss == nullptr ? fate.corruption : loss->reason;
}

const Loss* TrackedPartition::pending_loss(const TrackedReplica& replica) const {
    const ReplicaLog& log = replica.log;
    for (const Loss& loss : losses()) {
        if (log.leader_epoch != no_leader_epoch && log.leader_epoch < loss.epoch) return &loss;
        if (replica.leads() || log.batches.empty()) continue;
        const StoredBatch& last = log.batches.back();
        if (last.epoch < loss.epoch && last.last >= loss.from && !committed.has(last)) return &loss;
    }
    return nullptr;
}

const Loss* TrackedPartition::loss_up_to(Offset end) const {
    const auto found = std::find_if(fate.losses.rbegin(), fate.losses.rend(), [&](const Loss& one) {
        return one.from < end && end <= one.to;
    });
    return found == fate.losses.rend() ? nullptr : &*found;
}

void TrackedPartition::lose_claims(TrackedReplica& replica) {
    replica.has_lost_claims = true;
    if (replica.shortage) replica.shortage->claimed_end.reset();
}

void TrackedPartition::damage(TrackedReplica& replica, LossReason reason) const {
    if (reason != LossReason::bit_rot) lose_claims(replica);
    if (reason == LossReason::bit_rot && !spares_synced_data(replica.damage)) return;
    if (replica.damage && spares_synced_data(reason)) return;
    // A copy of a new disk leaves both machines without the directory that the controller knows.
    if (replica.damage == LossReason::disk_replaced && reason == LossReason::clone) {
        if (!replica.shortage) replica.shortage = {reason, state.leader_epoch, Offset(INT64_MAX)};
        if (!is_beyond_protection(replica.shortage->reason))
            replica.shortage->reason = LossReason::disk_replaced;
    }
    // A backup of a new disk has its directory id, so the disk still counts as replaced.
    if (replica.damage != LossReason::disk_replaced || reason != LossReason::disk_restored)
        replica.damage = reason;
    const bool is_complete = metadata::contains(guardians, replica.broker) && !replica.shortage;
    replica.guarded_end = is_complete ? committed.end() : Offset(0);
}

// A replica confirms a record only while fewer than flush.messages records are unsynced.
bool TrackedPartition::is_flush_promise_kept(const TrackedReplica& replica, Offset log_end) const {
    return !spares_synced_data(replica.damage) ||
           replica.guarded_end - log_end < replica.flush_messages;
}

// A crash can interrupt the deletion of a replica, the truncation of lost records, or the restart
// of a log that has fallen behind the log start or the local tier.
void TrackedPartition::reopen(TrackedReplica& replica, ReplicaLog recovered, Offset log_start) {
    const ReplicaLog& former = replica.log;
    Offset owed = former.high_watermark;
    for (const Loss& loss : losses()) {
        if (!former.batches.empty() && former.batches.back().epoch < loss.epoch)
            owed = std::min(owed, loss.from);
    }
    if (replica.is_unassigned || former.end < std::max(fate.log_start, local_start_max))
        owed = Offset(0);
    // An empty replica that cannot be elected may be on its way back to the leader's log start.
    if (replica.log_start >= former.end && std::ranges::count(guardians, replica.broker) == 0)
        owed = Offset(0);
    replica.recovery = {replica.damage, owed, replica.synced};
    // A replica that syncs each record before it confirms it owes nothing that a power loss takes.
    const bool is_durable = replica.damage == LossReason::power_loss && replica.flush_messages == 1;
    // The files show what a damaged replica had, but not what a replaced disk had.
    const bool may_lack = replica.damage && !is_durable &&
                          (recovered.end < former.end || is_other_disk(replica.damage));
    if (may_lack && is_flush_promise_kept(replica, recovered.end) && !replica.shortage) {
        const bool is_own_log = replica.damage != LossReason::clone;
        replica.shortage = {*replica.damage,
                            state.leader_epoch,
                            is_own_log ? former.end : Offset(INT64_MAX)};
        if (!replica.has_lost_claims) replica.shortage->claimed_end = replica.synced;
    }
    if (replica.shortage && replica.shortage->reason == LossReason::bit_rot &&
        recovered.end >= replica.shortage->former_end)
        replica.shortage.reset();
    // A new disk can leave the partition without a leader, whatever the replica lacked before.
    if (replica.shortage && replica.damage == LossReason::disk_replaced &&
        !is_beyond_protection(replica.shortage->reason))
        replica.shortage->reason = LossReason::disk_replaced;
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
    // The log can be opened again when it is repaired, or when it finds the damage at last.
    if (!replica.wounds.empty()) replica.damage = LossReason::bit_rot;
    if (replica.wounds.empty()) replica.has_lost_claims = false;
    replica.is_unassigned = false;
    replica.limits = {};
    replica.flush_messages = 1;
    ++replica.generation;
    if (has_new_start) move_log_start(replica, log_start);
}

// A follower appends, and learns the high watermark, only after it has truncated its own records.
void TrackedPartition::mend(TrackedReplica& replica) const {
    const ReplicaLog& log = replica.log;
    if (!replica.shortage || log.end < committed.end() || pending_loss(replica) != nullptr) return;
    if (log.leader == no_node || log.leader != state.leader || replica.leads()) return;
    if (log.leader_epoch > replica.shortage->epoch || log.end >= replica.shortage->former_end)
        replica.shortage.reset();
}

void TrackedPartition::take_over(TrackedReplica& replica, Instant now) {
    const LeaderEpoch epoch = replica.log.leader_epoch;
    if (epoch >= leader_epoch) {
        if (const auto reason = why_incomplete(replica)) give_up(replica, *reason, now);
        leader = replica.machine;
        leader_epoch = epoch;
        fate.log_start = std::max(fate.log_start, replica.log_start);
    }
    const auto later = std::ranges::upper_bound(fate.terms, epoch, {}, &LeaderTerm::epoch);
    fate.terms.insert(later, {epoch, replica.log.end, replica.log.end, committed.end()});
}

// The loss is noted even if it is empty, because the former leader may go on committing.
void TrackedPartition::give_up(TrackedReplica& replica, LossReason reason, Instant now) {
    const Offset from = committed.agreed_end(replica.log, fate.compacted_end);
    fate.losses.push_back({reason, from, committed.end(), now, replica.log.leader_epoch});
    replica.shortage.reset();
    records.doubt_markers_from(from);
    if (from == committed.end()) return;
    // Followers find the end of the common records only by the epochs (KIP-101).
    if (replica.log.leader_epoch == leader_epoch) fate.corruption = reason;
    if (compacted_by_end_ > from) compaction_loss = reason;
    committed.cut_to(from);
    records.cut_to(from);
    if (fate.log_start > from)
        fate.deposed_log_start = std::max(fate.deposed_log_start, fate.log_start);
    fate.log_start = std::min(fate.log_start, from);
    if (auto& astray = fate.astray_compaction) astray->to = std::min(astray->to, from);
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

void TrackedPartition::move_log_start(TrackedReplica& replica, Offset start) {
    replica.log_start = start;
    const Loss* const loss = pending_loss(replica);
    const Offset common = loss == nullptr ? start : std::min(start, loss->from);
    fate.log_start = std::max(fate.log_start, common);
    if (start > common) fate.deposed_log_start = std::max(fate.deposed_log_start, start);
}

// Lost records can return with a later leader. Before it commits them again, a follower may delete
// them, because its saved high watermark covers them (Kafka's UnifiedLog.deletableSegments).
void TrackedPartition::delete_below(TrackedReplica& replica, Offset start) {
    const auto last = replica.log.from(start - 1);
    const bool is_lost =
        last != replica.log.batches.end() && last->base < start &&
        std::ranges::any_of(
            losses(),
            [&](const Loss& loss) { return start <= loss.to && last->epoch < loss.epoch; });
    replica.log.start_at(start);
    move_log_start(replica, is_lost ? std::min(start, committed.end()) : start);
    replica.log_start = start;
}

// A pass swaps its segments in several groups, so the records that replace others can lie beyond
// `end`. A deposed leader goes on compacting until it learns of a loss. So does a replica that has
// restarted, up to its saved high watermark, which the trace does not show.
void TrackedPartition::compact(const TrackedReplica& replica, Offset end) {
    const Offset replacing_end = std::max(end, replica.log.high_watermark);
    fate.compacted_end = std::max(fate.compacted_end, end);
    compacted_by_end_ = std::max(compacted_by_end_, replacing_end);
    const Loss* const loss = pending_loss(replica);
    if (loss == nullptr || loss->from >= replacing_end) return;
    compaction_loss = loss->reason;
    const Offset before = fate.astray_compaction ? fate.astray_compaction->to : Offset(0);
    fate.astray_compaction = {.reason = loss->reason,
                              .to = std::max(before, std::min(end, loss->from)),
                              .at = loss->at};
}

}  // namespace glasslog::sim
