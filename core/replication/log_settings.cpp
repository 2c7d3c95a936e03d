#include "core/replication/log_settings.hpp"

#include "core/base/check.hpp"

#include <algorithm>

namespace glasslog::replication {

namespace {

Duration milliseconds_or_never(std::int64_t ms) {
    const bool is_never = ms < 0 || ms > Duration::max().milliseconds();
    return is_never ? Duration::max() : Duration::milliseconds(ms);
}

}  // namespace

storage::RetentionPolicy total_retention(const metadata::TopicSettings& settings) {
    storage::RetentionPolicy policy{.deletes_by_time_and_size = settings.is_deleting};
    if (settings.retention_ms >= 0) policy.time = milliseconds_or_never(settings.retention_ms);
    if (settings.retention_bytes >= 0)
        policy.size_bytes = static_cast<std::uint64_t>(settings.retention_bytes);
    return policy;
}

storage::LogConfig log_config(const metadata::TopicSettings& settings,
                              const ReplicaOptions& options) {
    CHECK(!settings.is_tiered || !settings.is_compacting, "a tiered log is not compacted");
    storage::LogConfig config;
    config.segment_bytes = static_cast<std::uint64_t>(settings.segment_bytes);
    config.segment_time = milliseconds_or_never(settings.segment_ms);
    config.segment_jitter = milliseconds_or_never(settings.segment_jitter_ms);
    config.indexes = {.interval_bytes = static_cast<std::uint32_t>(settings.index_interval_bytes),
                      .index_bytes_max = static_cast<std::uint32_t>(settings.segment_index_bytes)};
    config.retention = total_retention(settings);
    config.is_tiered = settings.is_tiered;
    // Local retention applies whatever the cleanup.policy is, because the store keeps the records.
    if (settings.is_tiered) config.retention.deletes_by_time_and_size = true;
    if (settings.is_tiered && settings.local_retention_ms >= 0)
        config.retention.time = milliseconds_or_never(settings.local_retention_ms);
    if (settings.is_tiered && settings.local_retention_bytes >= 0)
        config.retention.size_bytes = static_cast<std::uint64_t>(settings.local_retention_bytes);
    config.file_delete_delay = milliseconds_or_never(settings.file_delete_delay_ms);
    config.producer_expiration = options.producer_expiration;
    // ProducerAdmission relies on this factor.
    config.producer_count_max = 2 * static_cast<std::size_t>(options.active_producers_max);
    if (options.tail_budget) config.tail_budget = options.tail_budget;
    // This is more than PartitionConfig::unwritten_bytes_max plus one request, so that no append
    // fails.
    config.waiting_bytes_max = 256U << 20;
    return config;
}

PartitionConfig partition_config(const metadata::TopicSettings& settings,
                                 Duration replica_lag_max) {
    PartitionConfig config;
    config.replica_lag_max = replica_lag_max;
    config.min_insync_replicas = settings.min_insync_replicas;
    config.flush_messages = settings.flush_messages;
    config.flush_interval = milliseconds_or_never(settings.flush_ms);
    config.may_delete_records = settings.is_deleting || !settings.is_compacting;
    return config;
}

protocol::BatchRules batch_rules(const metadata::TopicSettings& settings, WallTime now) {
    const auto bytes_max = static_cast<std::size_t>(settings.message_bytes_max);
    return {.batch_bytes_max = bytes_max,
            .decompressed_bytes_max = 32 * std::clamp<std::size_t>(bytes_max, 1U << 20, 4U << 20),
            .requires_keys = settings.is_compacting,
            .timestamp_type = settings.timestamp_type,
            .timestamp_before_ms_max = settings.timestamp_before_max_ms,
            .timestamp_after_ms_max = settings.timestamp_after_max_ms,
            .compressed_record_bytes_max =
                static_cast<std::size_t>(settings.decompressed_record_bytes_max),
            .now_ms = now.milliseconds()};
}

protocol::Compression wanted_codec(const metadata::TopicSettings& settings,
                                   protocol::Compression present) {
    if (settings.compression_type == "uncompressed") return protocol::Compression::none;
    return protocol::compression_named(settings.compression_type).value_or(present);
}

protocol::WireError size_error(std::size_t bytes, const metadata::TopicSettings& settings) {
    const auto size = static_cast<std::int64_t>(bytes);
    if (size > settings.message_bytes_max) return protocol::WireError::message_too_large;
    return size > settings.segment_bytes ? protocol::WireError::record_list_too_large
                                         : protocol::WireError::none;
}

}  // namespace glasslog::replication
