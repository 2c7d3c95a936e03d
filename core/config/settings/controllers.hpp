#pragma once

// The quorum of the metadata log, and the sessions of brokers.

#include "core/config/setting.hpp"

namespace glasslog::settings {

inline constexpr config::Prose controllers_title = "Controllers";

inline constexpr Setting<Text> controller_listener_names{
    .key = "controller.listener.names",
    .type = Type::list,
    .about = "Names the listeners that belong to controllers. Nodes connect to the first of them."};

inline constexpr Setting<Text> controller_quorum_bootstrap_servers{
    .key = "controller.quorum.bootstrap.servers",
    .type = Type::list,
    .default_value = "",
    .about =
        "The node asks these controllers, each given as HOST:PORT, for the leader of the quorum."};

inline constexpr Setting<Text> controller_quorum_voters{
    .key = "controller.quorum.voters",
    .type = Type::list,
    .default_value = "",
    .about =
        "Lists all voters of a static quorum, each as ID@HOST:PORT. Such a quorum cannot change "
        "its voters while it runs."};

inline constexpr Setting<bool> controller_quorum_auto_join_enable{
    .key = "controller.quorum.auto.join.enable",
    .default_value = false,
    .about = "A new controller adds itself to the voters, so you need not do it."};

inline constexpr Setting<Duration> controller_quorum_fetch_timeout{
    .key = "controller.quorum.fetch.timeout.ms",
    .default_value = Duration::seconds(2),
    .bounds = at_least(1),
    .about = "A voter that gets no response from the leader for this long starts an election."};

inline constexpr Setting<Duration> controller_quorum_election_timeout{
    .key = "controller.quorum.election.timeout.ms",
    .default_value = Duration::seconds(1),
    .bounds = at_least(1),
    .about =
        "An election without a winner ends after a random time between this and twice as much."};

inline constexpr Setting<Duration> controller_quorum_election_backoff_max{
    .key = "controller.quorum.election.backoff.max.ms",
    .default_value = Duration::seconds(1),
    .bounds = at_least(1),
    .about = "A candidate that has lost pauses for at most this time before it tries again."};

inline constexpr Setting<Duration> controller_quorum_request_timeout{
    .key = "controller.quorum.request.timeout.ms",
    .default_value = Duration::seconds(2),
    .bounds = at_least(1),
    .about = "A request within the quorum fails if it is not answered in this time."};

inline constexpr Setting<Duration> controller_quorum_retry_backoff{
    .key = "controller.quorum.retry.backoff.ms",
    .default_value = Duration::milliseconds(20),
    .bounds = at_least(1),
    .about = "A node pauses for this time before it repeats a failed request within the quorum."};

inline constexpr Setting<std::int32_t> controller_quorum_fetch_max_bytes{
    .key = "controller.quorum.fetch.max.bytes",
    .default_value = 8'388'608,
    .kafka_default = "1048576",
    .bounds = at_least(1),
    .about = "A node fetches at most this many bytes of the metadata log at a time."};

inline constexpr Setting<std::int32_t> controller_quorum_fetch_snapshot_max_bytes{
    .key = "controller.quorum.fetch.snapshot.max.bytes",
    .default_value = 8'388'608,
    .kafka_default = "1048576",
    .bounds = at_least(1),
    .about = "A node fetches at most this many bytes of a snapshot at a time."};

inline constexpr Setting<Duration> glasslog_quorum_fast_election{
    .key = "glasslog.quorum.fast.election.ms",
    .default_value = Duration::milliseconds(50),
    .bounds = at_least(0),
    .scope = Scope::file_only,
    .about =
        "When the leader refuses connections, a voter starts an election within this time. With 0 "
        "it waits for the fetch timeout, as in Kafka."};

inline constexpr Setting<std::int64_t> metadata_log_max_bytes_between_snapshots{
    .key = "metadata.log.max.record.bytes.between.snapshots",
    .default_value = 20'971'520,
    .bounds = between(1, INT32_MAX),
    .about =
        "A node writes a snapshot after this many bytes of metadata, which limits what it must "
        "replay at a start."};

inline constexpr Setting<Duration> metadata_log_max_snapshot_interval{
    .key = "metadata.log.max.snapshot.interval.ms",
    .type = Type::int64,
    .default_value = Duration::seconds(3'600),
    .bounds = at_least(0),
    .about =
        "A node writes a snapshot after this time if there are new records. With 0, time alone "
        "never causes one."};

inline constexpr Setting<Duration> metadata_max_idle_interval{
    .key = "metadata.max.idle.interval.ms",
    .default_value = Duration::milliseconds(500),
    .bounds = at_least(0),
    .about =
        "An idle controller appends a NoOpRecord at this interval, which shows that it is active. "
        "With 0 it appends none."};

inline constexpr Setting<Duration> broker_heartbeat_interval{
    .key = "broker.heartbeat.interval.ms",
    .default_value = Duration::seconds(2),
    .bounds = at_least(1),
    .about =
        "A broker sends heartbeats to the controller at this interval. Keep it well below "
        "broker.session.timeout.ms."};

inline constexpr Setting<Duration> broker_session_timeout{
    .key = "broker.session.timeout.ms",
    .default_value = Duration::seconds(9),
    .bounds = at_least(1),
    .about =
        "The controller fences a broker after this time without a heartbeat, and its partitions "
        "get other leaders."};

inline constexpr Setting<bool> glasslog_fast_fence{
    .key = "glasslog.fast.fence",
    .default_value = true,
    .scope = Scope::file_only,
    .about =
        "Fences a broker as soon as its process has ended, so that its partitions need not wait "
        "for its session to time out."};

inline constexpr Setting<Duration> initial_broker_registration_timeout{
    .key = "initial.broker.registration.timeout.ms",
    .default_value = Duration::seconds(60),
    .bounds = at_least(1),
    .about = "A broker that cannot register with the controller within this time stops."};

}  // namespace glasslog::settings
