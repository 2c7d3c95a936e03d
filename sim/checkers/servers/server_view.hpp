#pragma once

// ServerView: what one process of a broker or controller has stored and decided, as far as its
// responses depend on it. ServerWatch keeps it up to date.

#include "sim/checkers/access_checks.hpp"
#include "sim/checkers/servers/coordinator_logs.hpp"
#include "sim/checkers/servers/metadata_history.hpp"
#include "sim/checkers/servers/recovered_state.hpp"
#include "sim/cluster/server_tap.hpp"
#include "sim/faults/fault_kind.hpp"
#include "sim/specification/evidence.hpp"
#include "sim/workloads/workload.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>

namespace glasslog::sim::servers {

// Counts the connections to a broker that faults have refused or misdirected so far.
std::uint64_t refusal_count_of(World& world, NodeId broker);

// Counts the operations of the node's disk that faults have let fail so far.
std::uint64_t disk_error_count_of(World& world, NodeId node);

// What a controller has heard from one broker.
struct BrokerBeats {
    // The heartbeats of one process that have asked to be fenced or to stop.
    struct Wishes {
        std::int32_t open_count = 0;
        Tick answered_at = 0;
    };

    Instant renewed_at = {};  // by its own clock, the arrival of the last one that it has accepted
    std::uint64_t refusal_count = 0;            // refusal_count_of() at that time
    std::map<BrokerEpoch, Wishes> wishes = {};  // until a later heartbeat has unfenced the process
};

// What outlasts processes.
struct ClusterPast {
    std::map<replication::PartitionId, PartitionPast> partitions;
    MetadataHistory metadata;
    CopiedSegments copies;
    StoredProgress progress;
    std::set<ProducerId> producer_ids;  // the latest that idempotent producers have got
};

// Counts how often each batch has arrived recently, by its checksum.
class ArrivedBatches {
public:
    void add(std::uint32_t crc);

    // True if no other request can have appended this batch.
    bool is_only_copy(std::uint32_t crc) const;

private:
    std::map<std::uint32_t, std::int32_t> newer_;
    std::map<std::uint32_t, std::int32_t> older_;
};

// The batches of metadata that a process has applied since its log began at this offset.
struct ReplayedLog {
    Offset log_start = no_offset;
    std::int64_t bytes = 0;
};

struct ServerView {
    World& world;
    NodeId node;
    BrokerProgram& program;
    ClusterPast& past;
    Reporter reporter;
    const AccessChecks* access = nullptr;  // null in a scenario without security

    std::uint64_t former_disk_error_count = disk_error_count_of(world, node);  // at its start
    Ticks ticks = {};
    std::map<replication::PartitionId, ReplicaMirror> replicas = {};
    std::map<replication::PartitionId, replication::Chain> chains = {};  // the last of each replica

    // A fold begins when its replica becomes the leader, and ends with the next truncation.
    std::map<replication::PartitionId, std::unique_ptr<CoordinatorLog>> coordinators = {};

    Recent<metadata::ImagePtr> images = {};  // the committed ones; null before the first
    ReplayedLog replayed = {};
    ArrivedBatches arrived = {};
    std::size_t open_request_bytes = 0;  // the frames that wait for their responses
    std::map<NodeId, BrokerBeats> heartbeats = {};

    // Counts a comparison, and reports the complaint if there is one.
    void report(const Property& property,
                const Complaint& complaint,
                const ReplicaMirror* mirror = nullptr) const;

    broker::Reactor& owner_of(const replication::PartitionId& partition) const;

    // True for a connection to one of controller.listener.names.
    bool is_to_controller(const ServerLine& line) const;

    // A server that stops turns all clients away, whatever it leads.
    bool is_stopping() const;

    // True if a fault is delaying the tasks, the disk or the timers of this node, or has begun to
    // since that time. A slow operation of the disk can outlast its fault.
    bool was_slowed_since(Instant since) const;

    // True if an operation of its disk has failed since this process began.
    bool has_had_disk_error() const;

    // Returns the node's monotonic clock, which can jump and drift.
    Instant own_now() const;

    // Returns the sum of all skews and jumps of the node's wall clock, in either direction.
    Duration wall_clock_swing() const;

    // Returns the epoch in which this node is the active controller, or no_leader_epoch.
    LeaderEpoch controller_epoch() const;
};

}  // namespace glasslog::sim::servers
