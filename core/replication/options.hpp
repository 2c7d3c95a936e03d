#pragma once

// The options of a ReplicaManager (replica_manager.hpp).

#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "core/config/settings/logs.hpp"
#include "core/config/settings/replication.hpp"
#include "core/metadata/configs/configs.hpp"
#include "core/replication/follower/fetcher_options.hpp"
#include "core/replication/partition/partition.hpp"
#include "core/storage/log_directory.hpp"
#include "core/storage/partition_log/partition_log.hpp"

#include <memory>

namespace glasslog::replication {

class DiskGuard;
class ReplicaObserver;

struct ReplicaOptions {
    NodeId node{1};
    std::shared_ptr<const storage::OpenedDirectory>
        opened;                    // content of the directory at the start
    metadata::StaticConfigs file;  // server.properties
    Rules rules;
    storage::StorageRules storage_rules;
    StepObserver on_step = {};            // for the simulator; empty: steps are not observed
    ReplicaObserver* observer = nullptr;  // for the simulator; it must outlive the manager
    Duration retention_check_interval = settings::log_retention_check_interval.default_value;
    Duration high_watermark_checkpoint_interval =
        settings::replica_high_watermark_checkpoint_interval.default_value;
    Duration recovery_point_checkpoint_interval =
        settings::log_flush_offset_checkpoint_interval.default_value;
    Duration log_start_checkpoint_interval =
        settings::log_flush_start_offset_checkpoint_interval.default_value;
    Duration producer_expiration = settings::producer_id_expiration.default_value;
    std::int64_t active_producers_max = settings::glasslog_partition_producers_max.default_value;
    Duration replica_lag_max = settings::replica_lag_time_max.default_value;
    Duration scrub_interval = settings::scrub_interval.default_value;
    std::int64_t scrub_bytes_per_second = settings::scrub_bytes_per_second.default_value;
    FetcherOptions fetcher;
    std::shared_ptr<storage::TailBudget> tail_budget;  // set by the manager of each reactor
    DiskGuard* guard = nullptr;                        // set by the manager of each reactor
    std::uint64_t reserve_bytes_max = 0;               // for each log directory
    std::size_t parked_fetches_max = 10'000;           // above it, a Fetch does not wait
    std::size_t opening_logs_max = 16;                 // at a time, while the broker starts
    std::size_t creating_logs_max = 1'000;    // at a time, later: new logs need no recovery
    std::size_t rewritten_lines_max = 256;    // with more replicas, a new one is listed apart
    std::size_t waiting_for_log_max = 1'000;  // requests per log that is being opened
    std::size_t waiting_inputs_max = 10'000;  // appends per replica that arrive during a step
};

}  // namespace glasslog::replication
