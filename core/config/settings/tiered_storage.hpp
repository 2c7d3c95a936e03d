#pragma once

// The store for old segments. In Kafka, rsm.config.* and rlmm.config.* belong to plug-ins.

#include "core/config/setting.hpp"

namespace glasslog::settings {

inline constexpr config::Prose tiered_storage_title = "Tiered storage";

inline constexpr Setting<bool> remote_log_storage_system_enable{
    .key = "remote.log.storage.system.enable",
    .default_value = false,
    .about = "Allows topics to be tiered. Set it on all brokers and controllers."};

inline constexpr Setting<Text> rsm_config_dir{
    .key = "rsm.config.dir",
    .default_note = "for a single node, the data directory with the suffix -store",
    .scope = Scope::file_only,
    .about = "Uses this directory as the store. It must exist, and all brokers must share it."};

inline constexpr Setting<Text> rsm_config_s3_bucket{
    .key = "rsm.config.s3.bucket",
    .scope = Scope::file_only,
    .about = "Uses this bucket of S3 as the store. It must exist."};

inline constexpr Setting<Text> rsm_config_s3_endpoint{
    .key = "rsm.config.s3.endpoint",
    .default_note = "that of AWS",
    .scope = Scope::file_only,
    .about = "Names the S3 server, as http://HOST:PORT or https://HOST:PORT."};

inline constexpr Setting<Text> rsm_config_s3_region{
    .key = "rsm.config.s3.region",
    .default_value = "us-east-1",
    .default_note = "AWS_REGION, or us-east-1",
    .scope = Scope::file_only,
    .about = "Requests are signed for this region, which must be that of the bucket."};

inline constexpr Setting<Text> rsm_config_s3_prefix{
    .key = "rsm.config.s3.prefix",
    .scope = Scope::file_only,
    .about =
        "All objects are stored in this folder of the bucket, so that several clusters can share "
        "one."};

inline constexpr Setting<Text> rsm_config_s3_addressing{
    .key = "rsm.config.s3.addressing",
    .default_note = "path with an endpoint, otherwise host",
    .scope = Scope::file_only,
    .about = "Chooses whether the path or the host of a URL names the bucket."};

inline constexpr Setting<Text> rsm_config_s3_access_key_id{
    .key = "rsm.config.s3.access.key.id",
    .default_note = "AWS_ACCESS_KEY_ID",
    .scope = Scope::file_only,
    .about = "Identifies the access key with which the broker signs its requests to S3."};

inline constexpr Setting<Text> rsm_config_s3_credentials_file{
    .key = "rsm.config.s3.credentials.file",
    .default_note = "AWS_SHARED_CREDENTIALS_FILE",
    .scope = Scope::file_only,
    .about =
        "Without an access key, the broker takes its credentials from this file, and follows its "
        "changes."};

inline constexpr Setting<Text> rsm_config_s3_secret_access_key{
    .key = "rsm.config.s3.secret.access.key",
    .type = Type::password,
    .default_note = "AWS_SECRET_ACCESS_KEY",
    .scope = Scope::file_only,
    .about = "Holds the secret of rsm.config.s3.access.key.id."};

inline constexpr Setting<Text> rsm_config_s3_ca_file{
    .key = "rsm.config.s3.ca.file",
    .scope = Scope::file_only,
    .about =
        "Names a PEM file with the CAs of the S3 server. Without it, those of the system are "
        "trusted."};

inline constexpr Setting<Duration> rsm_config_timeout{
    .key = "rsm.config.timeout.ms",
    .default_value = Duration::seconds(30),
    .bounds = at_least(1),
    .scope = Scope::file_only,
    .about = "A call to the store fails if it makes no progress for this long."};

inline constexpr Setting<std::int64_t> remote_log_manager_task_interval_ms{
    .key = "remote.log.manager.task.interval.ms",
    .default_value = 30'000,
    .about =
        "A leader looks at this interval for segments to copy to the store, or to delete there."};

inline constexpr Setting<std::int32_t> remote_log_manager_copier_thread_pool_size{
    .key = "remote.log.manager.copier.thread.pool.size",
    .default_value = 10,
    .bounds = at_least(1),
    .scope = Scope::cluster_wide,
    .about =
        "This many partitions copy or delete segments at a time. As many threads write to the "
        "store, at most 64; their number follows only the file."};

inline constexpr Setting<std::int64_t> remote_log_manager_copy_max_bytes_per_second{
    .key = "remote.log.manager.copy.max.bytes.per.second",
    .default_value = INT64_MAX,
    .scope = Scope::cluster_wide,
    .about =
        "Limits the rate at which a broker copies to the store. If producers are faster, the local "
        "disk fills up."};

inline constexpr Setting<std::int64_t> remote_log_manager_fetch_max_bytes_per_second{
    .key = "remote.log.manager.fetch.max.bytes.per.second",
    .default_value = INT64_MAX,
    .scope = Scope::cluster_wide,
    .about =
        "Limits the rate at which a broker reads from the store, which slows down consumers of old "
        "records."};

inline constexpr Setting<std::int32_t> remote_log_reader_threads{
    .key = "remote.log.reader.threads",
    .default_value = 10,
    .bounds = at_least(1),
    .scope = Scope::cluster_wide,
    .effect = Effect::after_restart,
    .about = "This many threads read from the store. At most 64 are used."};

inline constexpr Setting<std::int32_t> remote_log_reader_max_pending_tasks{
    .key = "remote.log.reader.max.pending.tasks",
    .default_value = 100,
    .about = "At most this many reads from the store are in progress at a time."};

inline constexpr Setting<std::int32_t> remote_fetch_max_wait_ms{
    .key = "remote.fetch.max.wait.ms",
    .default_value = 500,
    .scope = Scope::cluster_wide,
    .about =
        "A Fetch waits this long for records from the store, and is then answered without them."};

inline constexpr Setting<std::int64_t> remote_list_offsets_request_timeout_ms{
    .key = "remote.list.offsets.request.timeout.ms",
    .default_value = 30'000,
    .scope = Scope::cluster_wide,
    .about = "A search for a timestamp in the store fails after this time."};

inline constexpr Setting<std::int64_t> remote_log_index_file_cache_total_size_bytes{
    .key = "remote.log.index.file.cache.total.size.bytes",
    .default_value = 1'073'741'824,
    .scope = Scope::cluster_wide,
    .about =
        "The broker caches what it has read from the store in this much memory. At most 128 MiB "
        "are used."};

inline constexpr Setting<bool> follower_fetch_last_tiered_offset_enable{
    .key = "follower.fetch.last.tiered.offset.enable",
    .default_value = false,
    .scope = Scope::cluster_wide,
    .about =
        "An empty follower begins after the last record in the store, instead of at the leader's "
        "first local record. It then has less to copy."};

inline constexpr Setting<std::int32_t> remote_log_metadata_topic_num_partitions{
    .key = "rlmm.config.remote.log.metadata.topic.num.partitions",
    .default_value = 50,
    .default_note = "50; for a single node 1",
    .bounds = at_least(1),
    .scope = Scope::file_only,
    .about = "The topic __remote_log_metadata is created with this many partitions."};

inline constexpr Setting<std::int32_t> remote_log_metadata_topic_replication_factor{
    .key = "rlmm.config.remote.log.metadata.topic.replication.factor",
    .default_value = 3,
    .default_note = "3, or all brokers",
    .bounds = at_least(1),
    .scope = Scope::file_only,
    .about =
        "The topic __remote_log_metadata is created with this many replicas, and nothing is tiered "
        "until so many brokers run. Without this setting, it gains replicas as brokers join."};

inline constexpr Setting<std::int32_t> remote_log_metadata_topic_min_isr{
    .key = "rlmm.config.remote.log.metadata.topic.min.isr",
    .default_value = 2,
    .default_note = "2 from three replicas on, else 1",
    .bounds = at_least(1),
    .scope = Scope::file_only,
    .about = "The topic __remote_log_metadata is created with this min.insync.replicas."};

inline constexpr Setting<Text> remote_log_storage_manager_class_name{
    .key = "remote.log.storage.manager.class.name",
    .effect = Effect::none,
    .about =
        "Kafka reaches its store through this plug-in. Glasslog refuses to tier if it is set; use "
        "rsm.config.dir or rsm.config.s3.bucket."};

inline constexpr Setting<Text> remote_log_metadata_manager_class_name{
    .key = "remote.log.metadata.manager.class.name",
    .default_value =
        "org.apache.kafka.server.log.remote.metadata.storage.TopicBasedRemoteLogMetadataManager",
    .effect = Effect::none,
    .about =
        "Kafka keeps track of copied segments with this plug-in. Glasslog refuses to tier with any "
        "but the default."};

inline constexpr Setting<Duration> glasslog_remote_metadata_cleanup_interval{
    .key = "glasslog.remote.metadata.cleanup.interval.ms",
    .default_value = Duration::seconds(21'600),
    .bounds = at_least(100),
    .scope = Scope::file_only,
    .about = "The records of deleted segments are removed from __remote_log_metadata this often."};

}  // namespace glasslog::settings
