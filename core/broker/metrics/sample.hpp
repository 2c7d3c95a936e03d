#pragma once

// NodeSample: the numbers behind the metrics of a node. One reactor after the other adds its part.
// The text is formatted afterwards (prometheus.hpp), which takes no time of a reactor.

#include "core/base/time_histogram.hpp"
#include "core/broker/disks/directory_health.hpp"
#include "core/broker/metrics/activity.hpp"
#include "core/protocol/api.hpp"
#include "core/runtime/trace.hpp"
#include "core/trace/limits.hpp"

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::broker {

class Broker;
class Reactor;

// A replica on this broker.
struct ReplicaSample {
    std::string topic;
    PartitionIndex index;
    std::int64_t size_bytes = 0;
    std::int64_t log_start = 0;
    std::int64_t log_end = 0;
    std::int64_t follower_lag = 0;  // committed records that a follower does not have
    bool is_offline = false;
    bool is_damaged = false;
    bool is_leader = false;
    bool is_uncleanable = false;
    // The rest is 0 unless the replica leads.
    std::int64_t replica_count = 0;
    std::int64_t adding_count = 0;  // a reassignment is adding these replicas

    std::int64_t isr_count = 0;
    std::int64_t isr_count_min = 0;
    std::int64_t high_watermark = 0;
    std::int64_t unstable_count = 0;  // committed records that read_committed holds back
    std::int64_t uncopied_bytes = 0;
};

struct CommittedSample {
    std::string group;
    std::string topic;
    PartitionIndex index;
    Offset offset;
};

// Clients choose the names and the number of groups, so only some megabytes of them are listed.
struct OffsetsSample {
    std::vector<CommittedSample> listed;
    std::size_t listed_bytes = 0;
    std::size_t omitted_count = 0;
};

// The metadata quorum, as this node has it.
struct QuorumSample {
    std::string role = "unattached";
    NodeId leader = no_node;
    LeaderEpoch epoch{0};
    Offset high_watermark = no_offset;
    Offset log_end{0};
    bool is_active_controller = false;
};

// Numbers of groups by their state, as ListGroups names it.
using GroupCounts = std::map<std::string, std::int64_t>;

// A limit applies to each reactor or partition. `use` is that of the fullest one.
struct LimitSample {
    trace::LimitUse use;
    runtime::Tally hits;
};

struct NodeSample {
    bool is_broker = false;
    bool is_controller = false;
    bool is_ready = false;
    metadata::ImagePtr image;
    QuorumSample quorum;
    std::vector<ReplicaSample> replicas;
    std::uint64_t unopened_replica_count = 0;
    std::vector<DirectoryHealth> directories;
    ActivityCounters activity;
    runtime::DamageCounters damage;
    GroupCounts classic_groups;
    GroupCounts consumer_groups;
    GroupCounts share_groups;
    GroupCounts streams_groups;
    OffsetsSample offsets;
    OffsetsSample share_offsets;  // start offsets

    std::int64_t open_transaction_count = 0;
    std::int64_t oldest_transaction_ms = 0;
    std::map<protocol::ApiKey, TimeHistogram> requests;
    std::map<std::pair<protocol::ApiKey, protocol::WireError>, runtime::Tally> errors;
    TimeHistogram syncs;
    std::array<runtime::Tally, runtime::counter_count> tallies;
    std::map<std::string, std::int64_t> certificate_expiries;  // Unix time in seconds, by listener

    std::map<std::string, runtime::Tally> quota_violations;  // by the name of the quota
    std::array<LimitSample, runtime::limit_count> limits;

    std::uint64_t connection_count = 0;
    std::uint64_t accepted_count = 0;
    std::uint64_t rejected_count = 0;
    std::uint64_t received_bytes = 0;
    std::uint64_t sent_bytes = 0;
    std::uint64_t request_memory_bytes = 0;
    std::uint64_t waiting_produce_count = 0;
    std::uint64_t waiting_fetch_count = 0;
    std::uint64_t session_count = 0;
    std::uint64_t session_partition_count = 0;
    std::int64_t session_eviction_count = 0;

    // These describe the whole process, so add_sample() does not set them.
    Duration cpu_time;
    std::int64_t resident_bytes = 0;
    trace::LimitUse descriptors;

    const runtime::Tally& tally(runtime::Counter counter) const {
        return tallies.at(static_cast<std::size_t>(counter));
    }
};

// Adds the part of one reactor. Called on that reactor, at any time in the life of the node.
void add_sample(Broker& node, ReactorId reactor, NodeSample& sample);

// Like add_sample(), but without the roles, the metadata and the groups.
void add_brief_sample(Reactor& here, NodeSample& sample);

// A broker is ready while it serves clients, which it also does without a quorum. A node that is
// only a controller is ready while the quorum has a leader.
enum class Health : std::uint8_t {
    starting,
    ready,
    damaged,
    disk_full,
    disk_stalled,
    fenced,
    no_quorum,
    stopping
};

// A node with a full disk counts as ready, because it is needed to delete a topic, and one with a
// damaged replica, because it serves the others.
inline bool is_ready(Health health) {
    return health == Health::ready || health == Health::damaged || health == Health::disk_full;
}

// Called on reactor 0.
Health health_of(Broker& node);

// Runs on that reactor. It turns Health::ready into Health::damaged.
bool has_damaged_replica(Broker& node, ReactorId reactor);

std::string_view health_name(Health health);

}  // namespace glasslog::broker
