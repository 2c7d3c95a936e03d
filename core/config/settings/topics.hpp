#pragma once

// The settings of a topic. Their synonyms are the broker settings that give the default.

#include "core/config/checks.hpp"
#include "core/config/setting.hpp"

namespace glasslog::settings {

inline constexpr config::Prose topics_title = "Topics";

inline constexpr std::string_view cleanup_policies[] = {"compact", "delete"};
inline constexpr TopicSetting<Text> cleanup_policy{
    .key = "cleanup.policy",
    .type = Type::list,
    .default_value = "delete",
    .bounds = one_of(cleanup_policies),
    .synonyms = {"log.cleanup.policy"},
    .about =
        "With delete, old segments are removed by retention. With compact, the last record of each "
        "key is kept, so every record needs a key. A topic can have both."};

inline constexpr TopicSetting<std::int64_t> retention_ms{
    .key = "retention.ms",
    .default_value = 604'800'000,
    .bounds = at_least(-1),
    .synonyms = {"log.retention.ms", "log.retention.minutes", "log.retention.hours"},
    .about =
        "A segment is deleted once all its records are older than this. With -1, records never "
        "expire."};

inline constexpr TopicSetting<std::int64_t> retention_bytes{
    .key = "retention.bytes",
    .default_value = -1,
    .bounds = at_least(-1),
    .synonyms = {"log.retention.bytes"},
    .about =
        "The oldest segments of a partition are deleted while the rest is at least this large. "
        "With -1, there is no limit."};

inline constexpr TopicSetting<Text> min_cleanable_dirty_ratio{
    .key = "min.cleanable.dirty.ratio",
    .type = Type::float64,
    .default_value = "0.5",
    .bounds = between(0, 1),
    .synonyms = {"log.cleaner.min.cleanable.ratio"},
    .about =
        "A log is compacted once a larger share of it than this is not compacted yet. Lower values "
        "save space and cost more I/O."};

inline constexpr TopicSetting<std::int64_t> min_compaction_lag_ms{
    .key = "min.compaction.lag.ms",
    .default_value = 0,
    .bounds = at_least(0),
    .synonyms = {"log.cleaner.min.compaction.lag.ms"},
    .about =
        "A segment is not compacted while it has a record younger than this, so a consumer that "
        "lags less sees every record."};

inline constexpr TopicSetting<std::int64_t> max_compaction_lag_ms{
    .key = "max.compaction.lag.ms",
    .default_value = INT64_MAX,
    .bounds = at_least(1),
    .synonyms = {"log.cleaner.max.compaction.lag.ms"},
    .about =
        "A log with an uncompacted record older than this is compacted, whatever "
        "min.cleanable.dirty.ratio says."};

inline constexpr TopicSetting<std::int64_t> delete_retention_ms{
    .key = "delete.retention.ms",
    .default_value = 86'400'000,
    .bounds = at_least(0),
    .synonyms = {"log.cleaner.delete.retention.ms"},
    .about =
        "A tombstone or transaction marker stays this long after its first compaction. A consumer "
        "that takes longer to read the log can miss a deletion."};

inline constexpr TopicSetting<std::int32_t> segment_bytes{
    .key = "segment.bytes",
    .default_value = 1'073'741'824,
    .bounds = at_least(1 << 20),
    .synonyms = {"log.segment.bytes"},
    .about =
        "A new segment begins at this size. Retention and compaction work on whole, closed "
        "segments."};

inline constexpr TopicSetting<std::int64_t> segment_ms{
    .key = "segment.ms",
    .default_value = 604'800'000,
    .bounds = at_least(1),
    .synonyms = {"log.roll.ms", "log.roll.hours"},
    .about =
        "A new segment begins after this time, so that retention and compaction also reach a log "
        "that grows slowly."};

inline constexpr TopicSetting<std::int64_t> segment_jitter_ms{
    .key = "segment.jitter.ms",
    .default_value = 0,
    .bounds = at_least(0),
    .synonyms = {"log.roll.jitter.ms", "log.roll.jitter.hours"},
    .about =
        "Shortens segment.ms by a random time of up to this, so that partitions do not all begin a "
        "segment at once."};

inline constexpr TopicSetting<std::int32_t> segment_index_bytes{
    .key = "segment.index.bytes",
    .default_value = 10'485'760,
    .bounds = at_least(4),
    .synonyms = {"log.index.size.max.bytes"},
    .about = "A new segment begins when one of its indexes reaches this size."};

inline constexpr TopicSetting<std::int32_t> index_interval_bytes{
    .key = "index.interval.bytes",
    .default_value = 4'096,
    .bounds = at_least(0),
    .synonyms = {"log.index.interval.bytes"},
    .about =
        "The index gets an entry after this many bytes of the log. A smaller value makes the index "
        "larger and a lookup shorter."};

inline constexpr TopicSetting<std::int64_t> file_delete_delay_ms{
    .key = "file.delete.delay.ms",
    .default_value = 60'000,
    .bounds = at_least(0),
    .synonyms = {"log.segment.delete.delay.ms"},
    .about =
        "The files of a deleted segment stay on the disk for this long. The default of the brokers "
        "also applies to deleted partitions."};

inline constexpr TopicSetting<std::int64_t> flush_messages{
    .key = "flush.messages",
    .default_value = INT64_MAX,
    .bounds = at_least(1),
    .synonyms = {"log.flush.interval.messages"},
    .about =
        "The log is synced to the disk after this many records. If you write this or flush.ms, the "
        "topic no longer has durable acknowledgements by default (glasslog.durable.acks)."};

inline constexpr TopicSetting<std::int64_t> flush_ms{
    .key = "flush.ms",
    .default_value = INT64_MAX,
    .bounds = at_least(0),
    .synonyms = {"log.flush.interval.ms", "log.flush.scheduler.interval.ms"},
    .about = "The log is synced to the disk when a record has been unsynced for this long."};

inline constexpr TopicSetting<std::int32_t> max_message_bytes{
    .key = "max.message.bytes",
    .default_value = 1'048'588,
    .bounds = at_least(0),
    .synonyms = {"message.max.bytes"},
    .about = "A batch that is larger than this is rejected."};

inline constexpr TopicSetting<std::int32_t> max_decompressed_message_bytes{
    .key = "max.decompressed.message.bytes",
    .default_value = 2'147'483'639,
    .bounds = between(1, 2'147'483'639),
    .synonyms = {"max.decompressed.message.bytes"},
    .about = "A compressed batch is rejected if one of its records is larger than this."};

inline constexpr std::string_view compression_types[] = {
    "uncompressed", "zstd", "lz4", "snappy", "gzip", "producer"};
inline constexpr TopicSetting<Text> compression_type{
    .key = "compression.type",
    .default_value = "producer",
    .bounds = one_of(compression_types),
    .synonyms = {"compression.type"},
    .about =
        "Batches are stored with this codec. With producer they are stored as they arrive, which "
        "spares the broker from compressing them again."};

inline constexpr std::string_view timestamp_types[] = {"CreateTime", "LogAppendTime"};
inline constexpr TopicSetting<Text> message_timestamp_type{
    .key = "message.timestamp.type",
    .default_value = "CreateTime",
    .bounds = one_of(timestamp_types),
    .synonyms = {"log.message.timestamp.type"},
    .about =
        "With CreateTime, records keep the timestamp of the producer. With LogAppendTime, the "
        "leader replaces it with its own time."};

inline constexpr TopicSetting<std::int64_t> message_timestamp_before_max_ms{
    .key = "message.timestamp.before.max.ms",
    .default_value = INT64_MAX,
    .bounds = at_least(0),
    .synonyms = {"log.message.timestamp.before.max.ms"},
    .about = "A record is rejected if its timestamp is further in the past than this."};

inline constexpr TopicSetting<std::int64_t> message_timestamp_after_max_ms{
    .key = "message.timestamp.after.max.ms",
    .default_value = 3'600'000,
    .bounds = at_least(0),
    .synonyms = {"log.message.timestamp.after.max.ms"},
    .about = "A record is rejected if its timestamp is further in the future than this."};

inline constexpr TopicSetting<std::int32_t> min_insync_replicas{
    .key = "min.insync.replicas",
    .default_value = 1,
    .default_note =
        "2 for a new topic with three replicas or more, else 1; with glasslog.defaults=kafka, 1",
    .bounds = at_least(1),
    .synonyms = {"min.insync.replicas"},
    .about =
        "A Produce with acks=all fails while the ISR is smaller than this, so every acknowledged "
        "record is on at least this many replicas."};

inline constexpr TopicSetting<bool> unclean_leader_election_enable{
    .key = "unclean.leader.election.enable",
    .default_value = false,
    .synonyms = {"unclean.leader.election.enable"},
    .about =
        "Lets a replica outside the ISR lead when no other can. The partition is available sooner, "
        "but acknowledged records can be lost."};

inline constexpr TopicSetting<Text> leader_replication_throttled_replicas{
    .key = "leader.replication.throttled.replicas",
    .type = Type::list,
    .default_value = "",
    .check = config::throttled_replicas_complaint,
    .about =
        "Lists the replicas to which leader.replication.throttled.rate applies, as "
        "PARTITION:BROKER, or * for all."};

inline constexpr TopicSetting<Text> follower_replication_throttled_replicas{
    .key = "follower.replication.throttled.replicas",
    .type = Type::list,
    .default_value = "",
    .check = config::throttled_replicas_complaint,
    .about =
        "Lists the replicas to which follower.replication.throttled.rate applies, as "
        "PARTITION:BROKER, or * for all."};

inline constexpr TopicSetting<bool> errors_deadletterqueue_group_enable{
    .key = "errors.deadletterqueue.group.enable",
    .default_value = false,
    .about = "Allows share groups to write their dead letters to this topic."};

inline constexpr TopicSetting<bool> remote_storage_enable{
    .key = "remote.storage.enable",
    .default_value = false,
    .about =
        "Copies the topic's closed segments to the store. You can enable this on an existing "
        "topic, unless it is compacted or internal. A tiered topic is never compacted, even if you "
        "later change the brokers' default log.cleanup.policy to compact."};

inline constexpr TopicSetting<std::int64_t> local_retention_ms{
    .key = "local.retention.ms",
    .default_value = -2,
    .bounds = at_least(-2),
    .synonyms = {"log.local.retention.ms"},
    .about =
        "A segment that is in the store is deleted from the local disk once it is older than this. "
        "With -2, retention.ms applies."};

inline constexpr TopicSetting<std::int64_t> local_retention_bytes{
    .key = "local.retention.bytes",
    .default_value = -2,
    .bounds = at_least(-2),
    .synonyms = {"log.local.retention.bytes"},
    .about =
        "Segments that are in the store are deleted from the local disk while the local log is "
        "larger than this. With -2, retention.bytes applies."};

inline constexpr TopicSetting<std::int64_t> remote_copy_lag_ms{
    .key = "remote.copy.lag.ms",
    .default_value = 0,
    .bounds = at_least(-1),
    .synonyms = {"log.remote.copy.lag.ms"},
    .about =
        "A segment is not copied to the store until it is this old. With -1, local.retention.ms "
        "applies."};

inline constexpr TopicSetting<std::int64_t> remote_copy_lag_bytes{
    .key = "remote.copy.lag.bytes",
    .default_value = -1,
    .bounds = at_least(-1),
    .synonyms = {"log.remote.copy.lag.bytes"},
    .about =
        "A segment is copied in spite of remote.copy.lag.ms once this many bytes follow it. With "
        "-1, local.retention.bytes applies."};

inline constexpr TopicSetting<bool> remote_log_copy_disable{
    .key = "remote.log.copy.disable",
    .default_value = false,
    .about =
        "Stops the copying of further segments to the store. Those that are there stay readable."};

inline constexpr TopicSetting<bool> remote_log_delete_on_disable{
    .key = "remote.log.delete.on.disable",
    .default_value = false,
    .about =
        "Allows you to set remote.storage.enable=false, which deletes the topic's segments in the "
        "store."};

inline constexpr TopicSetting<bool> preallocate{
    .key = "preallocate",
    .default_value = false,
    .effect = Effect::none,
    .synonyms = {"log.preallocate"},
    .about = "Kafka gives the file of a new segment its full size at once."};

inline constexpr TopicSetting<std::int32_t> compression_gzip_level{
    .key = "compression.gzip.level",
    .default_value = -1,
    .bounds = between(-1, 9),
    .effect = Effect::none,
    .synonyms = {"compression.gzip.level"},
    .about = "Kafka compresses at this level if compression.type is gzip."};

inline constexpr TopicSetting<std::int32_t> compression_lz4_level{
    .key = "compression.lz4.level",
    .default_value = 9,
    .bounds = between(1, 17),
    .effect = Effect::none,
    .synonyms = {"compression.lz4.level"},
    .about = "Kafka compresses at this level if compression.type is lz4."};

inline constexpr TopicSetting<std::int32_t> compression_zstd_level{
    .key = "compression.zstd.level",
    .default_value = 3,
    .bounds = between(-131'072, 22),
    .effect = Effect::none,
    .synonyms = {"compression.zstd.level"},
    .about = "Kafka compresses at this level if compression.type is zstd."};

}  // namespace glasslog::settings
