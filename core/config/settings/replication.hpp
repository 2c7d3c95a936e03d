#pragma once

// How followers copy the logs of leaders.

#include "core/config/checks.hpp"
#include "core/config/setting.hpp"

namespace glasslog::settings {

inline constexpr config::Prose replication_title = "Replication";

inline constexpr Setting<Text> inter_broker_listener_name{
    .key = "inter.broker.listener.name",
    .about =
        "Followers connect to this listener of the leader. Without this setting they use the first "
        "one."};

inline constexpr Setting<Duration> replica_lag_time_max{
    .key = "replica.lag.time.max.ms",
    .type = Type::int64,
    .default_value = Duration::seconds(30),
    .bounds = at_least(1),
    .about =
        "A follower that stays behind for this long is removed from the ISR. Until then, it holds "
        "up producers with acks=all."};

inline constexpr Setting<std::int32_t> replica_fetch_min_bytes{
    .key = "replica.fetch.min.bytes",
    .default_value = 1,
    .bounds = at_least(0),
    .about = "The leader holds the Fetch of a follower until it has this many bytes to send."};

inline constexpr Setting<Duration> replica_fetch_wait_max{
    .key = "replica.fetch.wait.max.ms",
    .default_value = Duration::milliseconds(500),
    .bounds = at_least(1),
    .about =
        "The leader holds the Fetch of a follower for at most this time. Keep it well below "
        "replica.lag.time.max.ms."};

inline constexpr Setting<std::int32_t> replica_fetch_max_bytes{
    .key = "replica.fetch.max.bytes",
    .default_value = 1'048'576,
    .bounds = at_least(0),
    .about =
        "A follower fetches at most this many bytes of one partition at a time. A larger batch is "
        "still copied."};

inline constexpr Setting<std::int32_t> replica_fetch_response_max_bytes{
    .key = "replica.fetch.response.max.bytes",
    .default_value = 10'485'760,
    .bounds = at_least(0),
    .about =
        "A follower fetches at most this many bytes of all partitions at a time. A larger batch is "
        "still copied."};

inline constexpr Setting<Duration> replica_fetch_backoff{
    .key = "replica.fetch.backoff.ms",
    .default_value = Duration::seconds(1),
    .bounds = at_least(0),
    .about = "After an error, a follower pauses for at most this time before it fetches again."};

inline constexpr Setting<Duration> replica_socket_timeout{
    .key = "replica.socket.timeout.ms",
    .default_value = Duration::seconds(30),
    .bounds = at_least(1),
    .about =
        "A follower gives up on a Fetch if the response is this much later than "
        "replica.fetch.wait.max.ms."};

inline constexpr Setting<Duration> replica_high_watermark_checkpoint_interval{
    .key = "replica.high.watermark.checkpoint.interval.ms",
    .type = Type::int64,
    .default_value = Duration::seconds(5),
    .bounds = at_least(1),
    .about =
        "The broker saves its high watermarks at this interval, and starts from them after a "
        "restart."};

inline constexpr Setting<Text> replica_selector_class{
    .key = "replica.selector.class",
    .about =
        "With Kafka's RackAwareReplicaSelector, consumers read from a replica in their own rack. "
        "Otherwise they read from the leader."};

inline constexpr Setting<bool> auto_leader_rebalance_enable{
    .key = "auto.leader.rebalance.enable",
    .default_value = true,
    .about =
        "The controller moves the leadership of each partition back to its preferred replica, "
        "which spreads the load again after a restart."};

inline constexpr Setting<std::int64_t> leader_imbalance_check_interval_seconds{
    .key = "leader.imbalance.check.interval.seconds",
    .default_value = 300,
    .about =
        "The controller looks at this interval for partitions that their preferred replica does "
        "not lead."};

inline constexpr Setting<Text> leader_replication_throttled_rate{
    .key = "leader.replication.throttled.rate",
    .type = Type::int64,
    .bounds = at_least(0),
    .scope = Scope::run_time_only,
    .about =
        "Limits the bytes per second that a broker sends, as a leader, to throttled replicas "
        "outside the ISR."};

inline constexpr Setting<Text> follower_replication_throttled_rate{
    .key = "follower.replication.throttled.rate",
    .type = Type::int64,
    .bounds = at_least(0),
    .scope = Scope::run_time_only,
    .about =
        "Limits the bytes per second that a broker fetches for its throttled replicas outside the "
        "ISR."};

inline constexpr Setting<Text> replica_alter_log_dirs_io_max_bytes_per_second{
    .key = "replica.alter.log.dirs.io.max.bytes.per.second",
    .type = Type::int64,
    .bounds = at_least(0),
    .scope = Scope::run_time_only,
    .about = "Replicas move between the log directories of a broker at no more than this rate."};

inline constexpr Setting<bool> glasslog_min_insync_replicas_written{
    .key = "glasslog.min.insync.replicas.written",
    .default_value = false,
    .scope = Scope::run_time_only,
    .about =
        "The controller sets this when you set min.insync.replicas=1 for all brokers. New topics "
        "then follow that value, and do not get min.insync.replicas=2."};

inline constexpr Setting<Text> cordoned_log_dirs{
    .key = "cordoned.log.dirs",
    .type = Type::list,
    .default_value = "",
    .scope = Scope::per_broker,
    .about = "These log directories get no new replicas. With *, the whole broker gets none."};

}  // namespace glasslog::settings
