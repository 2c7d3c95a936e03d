#pragma once

// TrackedPartition: one partition of one topic id as PromiseModel follows it, with its committed
// log and its replicas. Its functions hold the rules for the loss of committed records.

#include "core/metadata/image/image.hpp"
#include "sim/checkers/promises/topic_limits.hpp"
#include "sim/history/promises.hpp"
#include "sim/properties/replication.hpp"
#include "sim/properties/uncompacted_log.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

namespace glasslog::sim {

// True if the files have no damage, or only one that takes unsynced data.
constexpr bool spares_synced_data(std::optional<LossReason> damage) {
    return !damage || damage == LossReason::power_loss || damage == LossReason::failed_sync;
}

// True if the files are not the ones that the replica has written last.
constexpr bool is_other_disk(std::optional<LossReason> damage) {
    return !spares_synced_data(damage) && damage != LossReason::bit_rot;
}

// Why a replica may lack committed records.
struct Shortage {
    LossReason reason = LossReason::power_loss;

    // It ends when the replica has all committed records, and either follows a leader of a later
    // epoch than this, or has regained this log end.
    LeaderEpoch epoch = no_leader_epoch;
    Offset former_end{INT64_MAX};

    // Damage alone is the reason, so the replica knows that it had synced the records below this.
    std::optional<Offset> claimed_end = {};
};

// Offsets whose batches a fault has damaged.
struct WoundedRange {
    Offset from{0};
    Offset to{INT64_MAX};  // exclusive
};

// What a replica owed when its log was last opened.
struct Recovery {
    std::optional<LossReason> damage = {};  // what had happened to its files
    Offset committed_end{0};                // the end of the committed records that it had
    Offset synced_end{0};
};

// The log of one partition on one machine.
struct TrackedReplica {
    NodeId machine = no_node;
    NodeId broker = no_node;  // differs from `machine` on a clone
    ReplicaLog log;           // its start is that of the local files
    Offset log_start{0};
    Offset local_start{0};  // from its last LocalStartMoved
    Offset opened_end{0};   // the log end when it was last opened
    Offset previous_high_watermark{0};
    Offset synced{0};
    Offset synced_max{0};                  // no truncation lowers it
    std::optional<Offset> failed_segment;  // its sync has failed in this process
    std::int64_t generation = 0;           // changes whenever the log may have lost batches
    ReplicaLimits limits;
    std::int64_t flush_messages = 1;  // the highest since the log was opened

    std::optional<LossReason> damage;  // what has happened to its files since the log was opened
    Offset guarded_end{0};             // the committed end, if it was a guardian at that time
    Recovery recovery;
    std::optional<Shortage> shortage;
    LeaderEpoch last_alone = no_leader_epoch;  // the last epoch in which it was the only guardian
    bool is_unassigned = false;                // so its broker deletes it
    std::map<FaultId, WoundedRange> wounds;    // in its segments, until they are repaired
    bool has_lost_claims = false;  // since the log was opened, a fault may have weakened its seal
    // Its process has reported a damaged segment, and has neither repaired nor removed one since. A
    // repair in part replaces the file, so `wounds` can be empty.
    bool awaits_repair = false;
    // The bases of the segments that this or an earlier process has reported as damaged, and none
    // as repaired.
    std::set<Offset> unrepaired_segments;
    bool has_lost_all_files = false;  // it has taken no role since its folder had nothing intact
    Offset former_start{0};  // before a truncation lowered the log start; 0 from the next append on

    bool leads() const { return log.is_open && log.leader == broker; }
};

struct TrackedPartition {
    TrackedPartition(TopicPartition its_name, PartitionFate& its_fate, bool keeps_bytes);

    TopicPartition name;
    std::string text;  // "orders-0"
    Uuid topic_id;
    std::int64_t serial = 0;  // differs from that of every other partition of the run
    PartitionFate& fate;
    bool is_zookeeper_mode = false;
    bool compares_logs = false;  // the controller has unclean recovery for it
    Instant leaderless_since;
    bool may_have_stopped_waiting = false;  // for a replica, before the last election
    bool was_elected_uncleanly = false;     // an operator may have asked for that

    metadata::PartitionState state;  // in the latest metadata
    std::vector<NodeId> guardians;
    std::map<NodeId, TrackedReplica> replicas;  // by machine
    NodeId leader = no_node;                    // the machine that has taken over last
    LeaderEpoch leader_epoch = no_leader_epoch;

    CommittedRecords committed;
    UncompactedLog records;
    Offset previous_log_start{0};  // what the fate had before the present event
    Offset local_start_max{0};
    Offset untiered_end{0};  // the committed end when tiered storage was turned off
    TopicLimits loosest;     // over all replicas and all times
    std::optional<LossReason> compaction_loss;  // records were lost that had replaced others

    // The losses under this topic id.
    std::span<const Loss> losses() const { return std::span(fate.losses).subspan(first_loss_); }

    // Says why Kafka may let this replica lead although it lacks committed records.
    std::optional<LossReason> why_incomplete(const TrackedReplica& replica) const;

    // Says why the log of this replica may contradict the committed log.
    std::optional<LossReason> why_astray(const TrackedReplica& replica) const;

    // True if the replica is damaged, and no replica that could lead has all that it lacks.
    bool is_beyond_repair(const TrackedReplica& replica) const;

    // The loss of which the replica has not learnt yet, or whose records it still has; or nullptr.
    const Loss* pending_loss(const TrackedReplica& replica) const;

    // The last loss that has taken offset `end` - 1, or nullptr.
    const Loss* loss_up_to(Offset end) const;

    // --- for PromiseModel

    // Something has happened to the files of the replica.
    void damage(TrackedReplica& replica, LossReason reason) const;

    // The replica may no longer know how much it has synced.
    static void lose_claims(TrackedReplica& replica);

    // The replica has opened `recovered`.
    void reopen(TrackedReplica& replica, ReplicaLog recovered, Offset log_start);

    // Ends the shortage of a follower that has caught up.
    void mend(TrackedReplica& replica) const;

    // The replica has begun to lead. If it may lack committed records, they are given up.
    void take_over(TrackedReplica& replica, Instant now);

    // Returns false for a deposed leader, whose commits then enlarge a loss.
    bool accepts_commit(const TrackedReplica& replica, Instant now);

    void move_log_start(TrackedReplica& replica, Offset start);

    // The running replica has deleted its records below `start`.
    void delete_below(TrackedReplica& replica, Offset start);

    // The replica has compacted its records below `end`.
    void compact(const TrackedReplica& replica, Offset end);

private:
    bool has_more(const TrackedReplica& one, const TrackedReplica& other) const;
    std::optional<LossReason> why_nobody_has_more(const TrackedReplica& replica) const;
    bool is_candidate(const TrackedReplica& replica) const;
    bool must_wait_for_repair(const TrackedReplica& replica) const;
    bool is_flush_promise_kept(const TrackedReplica& replica, Offset log_end) const;
    void give_up(TrackedReplica& replica, LossReason reason, Instant now);

    std::size_t first_loss_ = 0;
    Offset compacted_by_end_{0};  // no record from here on has replaced another one in a compaction
};

}  // namespace glasslog::sim
