#pragma once

// These functions convert the settings of a topic into what the log of a partition and its machine
// need.

#include "core/metadata/configs/configs.hpp"
#include "core/protocol/batch/batch_validation.hpp"
#include "core/replication/options.hpp"
#include "core/replication/partition/state.hpp"
#include "core/storage/partition_log/partition_log.hpp"

namespace glasslog::replication {

// Returns retention.ms and retention.bytes. In a tiered topic, they apply to both tiers together.
storage::RetentionPolicy total_retention(const metadata::TopicSettings& settings);

storage::LogConfig log_config(const metadata::TopicSettings& settings,
                              const ReplicaOptions& options);
PartitionConfig partition_config(const metadata::TopicSettings& settings, Duration replica_lag_max);

// The records of a compressed batch may have 32 times max.message.bytes, but 32 to 128 MiB.
protocol::BatchRules batch_rules(const metadata::TopicSettings& settings, WallTime now);

// Returns the codec that a batch is stored with; `present` is the codec of the received batch.
protocol::Compression wanted_codec(const metadata::TopicSettings& settings,
                                   protocol::Compression present);

// `bytes` is the size of the batch as it will be stored; another codec may have made it larger.
protocol::WireError size_error(std::size_t bytes, const metadata::TopicSettings& settings);

}  // namespace glasslog::replication
