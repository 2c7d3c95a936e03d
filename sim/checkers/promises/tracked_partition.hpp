#pragma once

// TrackedPartition: one partition of one topic id as PromiseModel follows it, with its committed
// log and its replicas.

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

// A fault has taken records from a replica, or may have, and the replica is not whole again yet.
struct Shortage {
    LossReason reason = LossReason::power_loss;

    // Its leader may count on what it has confirmed, until the epoch has passed this one, or the
    // log has this end again.
    LeaderEpoch epoch = no_leader_epoch;
    Offset former_end{INT64_MAX};

    bool is_damage = false;  // its files need not be a log at all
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
    Recovery recovery;
    std::optional<Shortage> shortage;
    bool is_unassigned = false;  // so its broker deletes it
    Offset former_start{0};  // before a truncation lowered the log start; 0 from the next append on

    bool leads() const { return log.is_open && log.leader == broker; }

    bool is_damaged() const { return shortage && shortage->is_damage; }
};

struct TrackedPartition {
    TrackedPartition(TopicPartition its_name, PartitionFate& its_fate, bool keeps_bytes);

    TopicPartition name;
    std::string text;  // "orders-0"
    Uuid topic_id;
    std::int64_t serial = 0;  // differs from that of every other partition of the run
    PartitionFate& fate;
    bool is_zookeeper_mode = false;
    bool compares_logs = false;  // after unclean stops, the controller elects the best log

    // In a wild run: why the next leader may lack committed records.
    std::optional<LossReason> exposure;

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

    // The losses under this topic id.
    std::span<const Loss> losses() const { return std::span(fate.losses).subspan(first_loss_); }

    std::string folder_on(const DiskImage& disk) const { return folder_of(disk, text, topic_id); }

    // True if the log has all committed records that compaction has not touched.
    bool is_complete(const ReplicaLog& log) const;

    // Kafka keeps the committed records if only one replica is short, and the controller can elect
    // another one that has them. Says why that is not so if these `victims` are short, too.
    std::optional<LossReason> why_exposed(std::map<NodeId, LossReason> victims = {}) const;

    // --- for PromiseModel

    // Something has happened to the files of the replica.
    void damage(TrackedReplica& replica, LossReason reason) const;

    // The replica has opened `recovered`.
    void reopen(TrackedReplica& replica, ReplicaLog recovered, Offset log_start);

    // The replica has begun to lead. If the partition is exposed, what it lacks is given up.
    void take_over(TrackedReplica& replica, Instant now);

    // Returns false for a deposed leader, whose commits then enlarge a loss.
    bool accepts_commit(const TrackedReplica& replica, Instant now);

    void move_log_start(TrackedReplica& replica, Offset start);

private:
    void give_up(const TrackedReplica& replica, LossReason reason, Instant now);

    std::size_t first_loss_ = 0;
};

}  // namespace glasslog::sim
