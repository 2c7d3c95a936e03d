#pragma once

// How a broker creates topics and maintains their logs. The defaults of topics are in topics.hpp.

#include "core/config/checks.hpp"
#include "core/config/setting.hpp"

namespace glasslog::settings {

inline constexpr config::Prose logs_title = "Topics and logs";

inline constexpr Setting<bool> auto_create_topics_enable{
    .key = "auto.create.topics.enable",
    .default_value = true,
    .about =
        "Creates a missing topic when a client asks for its metadata. A misspelled name then "
        "creates a topic too."};

inline constexpr Setting<bool> delete_topic_enable{
    .key = "delete.topic.enable",
    .default_value = true,
    .about = "Allows clients to delete topics. With false, every such request fails."};

inline constexpr Setting<std::int32_t> num_partitions{
    .key = "num.partitions",
    .default_value = 1,
    .bounds = at_least(1),
    .about = "A new topic gets this many partitions, unless the request names a number."};

inline constexpr Setting<std::int32_t> default_replication_factor{
    .key = "default.replication.factor",
    .default_value = 1,
    .default_note = "3, or all brokers; with glasslog.defaults=kafka, 1",
    .bounds = between(1, INT16_MAX),
    .about =
        "Each partition of a new topic gets this many replicas, unless the request names a "
        "number."};

inline constexpr Setting<std::int64_t> glasslog_partition_producers_max{
    .key = "glasslog.partition.producers.max",
    .default_value = 10'000,
    .bounds = between(1'000, 1'000'000),
    .scope = Scope::file_only,
    .about =
        "This many producers may write to a partition within five minutes. Beyond that, each user "
        "gets a share, and further new producers must retry. Use the same value on all brokers."};

inline constexpr Setting<Duration> producer_id_expiration{
    .key = "producer.id.expiration.ms",
    .default_value = Duration::seconds(86'400),
    .bounds = at_least(1),
    .scope = Scope::cluster_wide,
    .effect = Effect::after_restart,
    .about =
        "A partition keeps the sequence numbers of an idle producer for this long. After that, it "
        "cannot recognize a duplicate from it."};

inline constexpr Setting<Duration> log_retention_check_interval{
    .key = "log.retention.check.interval.ms",
    .type = Type::int64,
    .default_value = Duration::seconds(300),
    .bounds = at_least(1),
    .about =
        "The broker looks for segments to delete at this interval, so records can outlive their "
        "retention by as much."};

inline constexpr Setting<bool> log_cleaner_enable{
    .key = "log.cleaner.enable",
    .default_value = true,
    .about = "With false, no log is compacted, and compacted topics grow without limit."};

inline constexpr Setting<std::int32_t> log_cleaner_threads{
    .key = "log.cleaner.threads",
    .default_value = 1,
    .bounds = at_least(0),
    .scope = Scope::cluster_wide,
    .about =
        "With 0, no log is compacted. Any other number has the same effect: each reactor compacts "
        "its own logs."};

inline constexpr Setting<std::int64_t> log_cleaner_backoff_ms{
    .key = "log.cleaner.backoff.ms",
    .default_value = 15'000,
    .scope = Scope::cluster_wide,
    .about = "Each reactor checks at this interval whether one of its logs must be compacted."};

inline constexpr Setting<std::int64_t> log_cleaner_dedupe_buffer_size{
    .key = "log.cleaner.dedupe.buffer.size",
    .default_value = 134'217'728,
    .scope = Scope::cluster_wide,
    .about =
        "The reactors share this much memory for the keys of compactions, at 24 bytes a key. A log "
        "with more keys takes several passes."};

inline constexpr Setting<Text> log_cleaner_io_buffer_load_factor{
    .key = "log.cleaner.io.buffer.load.factor",
    .type = Type::float64,
    .default_value = "0.9",
    .scope = Scope::cluster_wide,
    .about =
        "Keys may fill this share of log.cleaner.dedupe.buffer.size. Values above 0.95 are lowered "
        "to that."};

inline constexpr Setting<std::int32_t> log_cleaner_io_buffer_size{
    .key = "log.cleaner.io.buffer.size",
    .default_value = 524'288,
    .bounds = at_least(0),
    .scope = Scope::cluster_wide,
    .about =
        "A compaction processes this many bytes before it lets other tasks run. Larger values "
        "delay requests for longer."};

inline constexpr Setting<Text> log_cleaner_io_max_bytes_per_second{
    .key = "log.cleaner.io.max.bytes.per.second",
    .type = Type::float64,
    .default_value = "1.7976931348623157E308",
    .scope = Scope::cluster_wide,
    .about =
        "Limits the reads and writes of all compactions of a broker, which leaves the disk to "
        "clients."};

inline constexpr Setting<bool> glasslog_durable_acks{
    .key = "glasslog.durable.acks",
    .default_value = false,
    .default_note = "true where no flush setting is written; with glasslog.defaults=kafka, false",
    .scope = Scope::file_only,
    .about =
        "Every replica syncs a record before it confirms it, so acknowledged records survive a "
        "power loss of all hosts. If you write true, it also overrides flush.messages and "
        "flush.ms."};

inline constexpr Setting<Duration> log_flush_offset_checkpoint_interval{
    .key = "log.flush.offset.checkpoint.interval.ms",
    .default_value = Duration::seconds(60),
    .bounds = at_least(1),
    .about =
        "The broker saves at this interval how far each log is synced. After a crash, it checks "
        "the logs from there."};

inline constexpr Setting<Duration> log_flush_start_offset_checkpoint_interval{
    .key = "log.flush.start.offset.checkpoint.interval.ms",
    .default_value = Duration::seconds(60),
    .bounds = at_least(1),
    .about = "The broker saves the start offsets of its logs at this interval."};

inline constexpr Setting<Duration> disk_stall_timeout{
    .key = "glasslog.disk.stall.timeout.ms",
    .default_value = Duration::seconds(10),
    .bounds = at_least(100),
    .scope = Scope::file_only,
    .about =
        "If a log directory makes no progress for this time, the broker hands its partitions over "
        "to other replicas."};

inline constexpr Setting<std::int64_t> disk_reserve_bytes{
    .key = "glasslog.disk.reserve.bytes",
    .default_value = 128 << 20,
    .bounds = at_least(0),
    .scope = Scope::file_only,
    .about =
        "Producers are refused while the disk of a log directory has less space left. The reserve "
        "is at most an eighth of the disk."};

inline constexpr Setting<std::int64_t> scrub_bytes_per_second{
    .key = "glasslog.scrub.bytes.per.second",
    .default_value = 8 << 20,
    .bounds = at_least(0),
    .about =
        "The scrubber reads all replicas of a broker at this rate, so that damage is repaired "
        "before anybody needs the records. 0 turns it off."};

inline constexpr Setting<Duration> scrub_interval{
    .key = "glasslog.scrub.interval.ms",
    .default_value = Duration::seconds(86'400),
    .bounds = at_least(1),
    .about =
        "The scrubber begins a pass at this interval. The first pass begins after a minute, or "
        "after this time if it is shorter."};

}  // namespace glasslog::settings
