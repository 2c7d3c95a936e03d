#pragma once

// Options: the settings of the group coordinator, with the defaults of Apache Kafka 4.4.
// core/broker/config/group_config.cpp has their names in server.properties.

#include "core/base/time.hpp"
#include "core/coordinator/group/machine/rules.hpp"

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace glasslog::coordinator {

namespace share {
struct PartitionStep;
using StepObserver = std::function<void(const PartitionStep&)>;
}  // namespace share

// Groups whose members use JoinGroup and SyncGroup.
struct ClassicOptions {
    Duration session_timeout_min = Duration::seconds(6);
    Duration session_timeout_max = Duration::seconds(1800);
    Duration initial_rebalance_delay = Duration::seconds(3);
    std::int64_t member_count_max = INT32_MAX;
};

// Groups of the consumer protocol (KIP-848).
struct ConsumerOptions {
    bool is_enabled = true;
    Duration session_timeout = Duration::seconds(45);
    Duration heartbeat_interval = Duration::seconds(5);
    Duration assignment_interval = Duration::seconds(1);  // between two targets of a large group
    std::int64_t member_count_max = INT32_MAX;
    std::vector<std::string> assignors{"uniform", "range"};  // the first is the default
    bool may_upgrade = true;                                 // a classic group with members
    bool may_downgrade = true;
};

// __share_group_state and its coordinators.
struct ShareStateOptions {
    std::int64_t partition_count = 50;
    std::int64_t replication_factor = 3;
    std::int64_t min_isr = 2;
    std::int64_t segment_bytes = 104'857'600;
    std::int64_t updates_per_snapshot = 500;
    Duration write_timeout = Duration::seconds(5);
    Duration prune_interval = Duration::seconds(300);
};

// Share groups (KIP-932). Each group can have its own times and its own limits for records.
struct ShareOptions {
    Duration session_timeout = Duration::seconds(45);
    Duration heartbeat_interval = Duration::seconds(5);
    Duration assignment_interval = Duration::seconds(1);  // between two targets of a large group
    Duration lock_duration = Duration::seconds(30);
    std::int64_t delivery_count_max = 5;
    std::int64_t lock_count_max = 2000;  // of one partition
    std::int64_t member_count_max = 200;
    std::int64_t session_count_max = 2000;  // of one broker
    ShareStateOptions state;
};

// Streams groups (KIP-1071). Each group can have its own times and number of standby tasks.
struct StreamsOptions {
    bool is_enabled = true;
    Duration session_timeout = Duration::seconds(45);
    Duration heartbeat_interval = Duration::seconds(5);
    Duration assignment_interval = Duration::seconds(1);  // between two targets of a large group
    Duration initial_rebalance_delay = Duration::seconds(3);
    std::int64_t standby_count = 0;
    std::string rack_tags;            // keys of client tags, separated by commas
    bool keeps_descriptions = false;  // of topologies (KIP-1331)
    std::int64_t member_count_max = INT32_MAX;
};

// Committed offsets, and the topic that stores them.
struct OffsetOptions {
    std::int64_t partition_count = 50;
    std::int64_t replication_factor = 3;
    std::int64_t segment_bytes = 104'857'600;
    std::int64_t metadata_bytes_max = 4096;
    Duration commit_timeout = Duration::seconds(5);
    std::int64_t retention_minutes = 10'080;
    Duration retention_check_interval = Duration::seconds(600);
};

struct Options {
    ClassicOptions classic;
    ConsumerOptions consumer;
    ShareOptions share;
    StreamsOptions streams;
    OffsetOptions offsets;
    // Limits the estimated memory of the groups of one partition of __consumer_offsets. At the
    // limit, new groups, members and offsets are refused. All partitions of a reactor may use four
    // times as much.
    std::int64_t memory_bytes_max = 128 << 20;
    Rules rules;
    share::StepObserver on_share_step = {};  // only the simulator has one
};

}  // namespace glasslog::coordinator
