#pragma once

// Options: the settings of the group coordinator. core/broker/config/group_config.cpp reads them.

#include "core/base/time.hpp"
#include "core/config/settings/groups.hpp"
#include "core/config/settings/internal.hpp"
#include "core/config/settings/share_groups.hpp"
#include "core/config/settings/streams_groups.hpp"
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
    Duration session_timeout_min = settings::group_min_session_timeout.default_value;
    Duration session_timeout_max = settings::group_max_session_timeout.default_value;
    Duration initial_rebalance_delay = settings::group_initial_rebalance_delay.default_value;
    Duration first_join_timeout = settings::glasslog_group_first_join_timeout.default_value;
    std::int64_t member_count_max = settings::group_max_size.default_value;
};

// Groups of the consumer protocol (KIP-848).
struct ConsumerOptions {
    bool is_enabled = true;
    Duration session_timeout = settings::group_consumer_session_timeout.default_value;
    Duration heartbeat_interval = settings::group_consumer_heartbeat_interval.default_value;
    Duration assignment_interval = settings::group_consumer_assignment_interval.default_value;
    std::int64_t member_count_max = settings::group_consumer_max_size.default_value;
    std::vector<std::string> assignors{"uniform", "range"};  // the first is the default
    bool may_upgrade = true;                                 // a classic group with members
    bool may_downgrade = true;
};

// __share_group_state and its coordinators.
struct ShareStateOptions {
    std::int64_t partition_count =
        settings::share_coordinator_state_topic_num_partitions.default_value;
    std::int64_t segment_bytes =
        settings::share_coordinator_state_topic_segment_bytes.default_value;
    std::int64_t updates_per_snapshot =
        settings::share_coordinator_updates_per_snapshot.default_value;
    Duration write_timeout = settings::share_coordinator_write_timeout.default_value;
    Duration prune_interval = settings::share_coordinator_prune_interval.default_value;
};

// Share groups (KIP-932). Each group can have its own times and its own limits for records.
struct ShareOptions {
    Duration session_timeout = settings::group_share_session_timeout.default_value;
    Duration heartbeat_interval = settings::group_share_heartbeat_interval.default_value;
    Duration assignment_interval = settings::group_share_assignment_interval.default_value;
    Duration lock_duration = settings::group_share_record_lock_duration.default_value;
    std::int64_t delivery_count_max = settings::group_share_delivery_count_limit.default_value;
    std::int64_t lock_count_max = settings::group_share_partition_max_record_locks.default_value;
    std::int64_t member_count_max = settings::group_share_max_size.default_value;
    std::int64_t session_count_max = settings::group_share_max_share_sessions.default_value;
    bool reads_committed = false;  // for a group without share.isolation.level
    ShareStateOptions state;
};

// Streams groups (KIP-1071). Each group can have its own times and number of standby tasks.
struct StreamsOptions {
    bool is_enabled = true;
    Duration session_timeout = settings::group_streams_session_timeout.default_value;
    Duration heartbeat_interval = settings::group_streams_heartbeat_interval.default_value;
    Duration assignment_interval = settings::group_streams_assignment_interval.default_value;
    Duration initial_rebalance_delay =
        settings::group_streams_initial_rebalance_delay.default_value;
    std::int64_t standby_count = settings::group_streams_num_standby_replicas.default_value;
    std::string rack_tags;            // keys of client tags, separated by commas
    bool keeps_descriptions = false;  // whether topology descriptions are kept (KIP-1331)
    std::int64_t member_count_max = settings::group_streams_max_size.default_value;
};

// Committed offsets, and the topic that stores them.
struct OffsetOptions {
    std::int64_t partition_count = settings::offsets_topic_num_partitions.default_value;
    std::int64_t segment_bytes = settings::offsets_topic_segment_bytes.default_value;
    std::int64_t metadata_bytes_max = settings::offset_metadata_max_bytes.default_value;
    Duration commit_timeout = settings::offsets_commit_timeout.default_value;
    std::int64_t retention_minutes = settings::offsets_retention_minutes.default_value;
    Duration retention_check_interval = settings::offsets_retention_check_interval.default_value;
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
    std::int64_t memory_bytes_max = settings::glasslog_groups_memory_bytes.default_value;
    Rules rules;
    share::StepObserver on_share_step = {};  // only the simulator has one
};

}  // namespace glasslog::coordinator
