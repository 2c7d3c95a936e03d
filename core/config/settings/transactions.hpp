#pragma once

// The transaction coordinator, and what leaders ask it.

#include "core/config/setting.hpp"

namespace glasslog::settings {

inline constexpr config::Prose transactions_title = "Transactions";

inline constexpr Setting<Duration> transaction_max_timeout{
    .key = "transaction.max.timeout.ms",
    .default_value = Duration::seconds(900),
    .bounds = at_least(1),
    .about =
        "A producer with a longer transaction.timeout.ms is refused. An open transaction holds up "
        "consumers with read_committed for up to this time."};

inline constexpr Setting<Duration> transactional_id_expiration{
    .key = "transactional.id.expiration.ms",
    .default_value = Duration::seconds(604'800),
    .bounds = at_least(1),
    .about = "The coordinator deletes a transactional id that was not used for this long."};

inline constexpr Setting<std::int32_t> transaction_state_log_num_partitions{
    .key = "transaction.state.log.num.partitions",
    .default_value = 50,
    .bounds = at_least(1),
    .about = "The topic __transaction_state is created with this many partitions."};

inline constexpr Setting<std::int16_t> transaction_state_log_replication_factor{
    .key = "transaction.state.log.replication.factor",
    .default_value = 3,
    .default_note = "3, or all brokers",
    .bounds = at_least(1),
    .about =
        "The topic __transaction_state is created with this many replicas, and no transaction "
        "begins "
        "until so many brokers run. Without this setting, it gains replicas as brokers join."};

inline constexpr Setting<std::int32_t> transaction_state_log_min_isr{
    .key = "transaction.state.log.min.isr",
    .default_value = 2,
    .default_note = "2 from three replicas on, else 1",
    .bounds = at_least(1),
    .about = "The topic __transaction_state is created with this min.insync.replicas."};

inline constexpr Setting<std::int32_t> transaction_state_log_segment_bytes{
    .key = "transaction.state.log.segment.bytes",
    .default_value = 104'857'600,
    .bounds = at_least(1 << 20),
    .about = "The topic __transaction_state is created with this segment.bytes."};

inline constexpr Setting<bool> transaction_partition_verification_enable{
    .key = "transaction.partition.verification.enable",
    .default_value = true,
    .scope = Scope::cluster_wide,
    .about =
        "Before it appends, a leader asks the coordinator whether the partition belongs to the "
        "transaction. Otherwise a late write can open a transaction that never ends."};

inline constexpr Setting<std::int32_t> add_partitions_to_txn_retry_backoff_ms{
    .key = "add.partitions.to.txn.retry.backoff.ms",
    .default_value = 20,
    .about =
        "While the previous transaction of a producer is still ending, a leader asks the "
        "coordinator again at this interval."};

inline constexpr Setting<std::int32_t> add_partitions_to_txn_retry_backoff_max_ms{
    .key = "add.partitions.to.txn.retry.backoff.max.ms",
    .default_value = 100,
    .about =
        "A leader waits this long for the previous transaction of a producer to end. Then the "
        "producer gets an error, and retries."};

inline constexpr Setting<std::int64_t> glasslog_transactions_memory_bytes{
    .key = "glasslog.transactions.memory.bytes",
    .default_value = 16'777'216,
    .bounds = at_least(1),
    .scope = Scope::file_only,
    .about =
        "The transactional ids of one partition of __transaction_state may use this much memory. "
        "At the limit, the user who has most loses its oldest idle ids, or gets no new ones."};

}  // namespace glasslog::settings
