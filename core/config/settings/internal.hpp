#pragma once

// Periods that an operator seldom needs to change. Tests lower them, so that they come due.

#include "core/config/setting.hpp"

namespace glasslog::settings {

inline constexpr config::Prose internal_title = "Internal periods";

inline constexpr Setting<Duration> unclean_leader_election_interval{
    .key = "unclean.leader.election.interval.ms",
    .type = Type::int64,
    .default_value = Duration::seconds(300),
    .bounds = at_least(1),
    .scope = Scope::file_only,
    .about =
        "The controller looks at this interval for partitions without a leader that allow an "
        "unclean election."};

inline constexpr Setting<Duration> share_coordinator_prune_interval{
    .key = "share.coordinator.state.topic.prune.interval.ms",
    .default_value = Duration::seconds(300),
    .bounds = at_least(1),
    .scope = Scope::file_only,
    .about =
        "A share coordinator deletes its obsolete records at this interval. Below a minute, a "
        "power loss of all replicas can leave a share group without any state."};

inline constexpr Setting<Duration> glasslog_group_first_join_timeout{
    .key = "glasslog.group.first.join.timeout.ms",
    .default_value = Duration::seconds(300),
    .bounds = at_least(1),
    .scope = Scope::file_only,
    .about =
        "A new member of a classic group is removed if its first rebalance takes longer than "
        "this."};

inline constexpr Setting<Duration> glasslog_fetch_session_eviction{
    .key = "glasslog.fetch.session.eviction.ms",
    .default_value = Duration::seconds(120),
    .bounds = at_least(0),
    .scope = Scope::file_only,
    .about = "A full cache may evict the fetch session of a consumer that was idle for this long."};

inline constexpr Setting<Duration> glasslog_quorum_observer_session{
    .key = "glasslog.quorum.observer.session.ms",
    .default_value = Duration::seconds(300),
    .bounds = at_least(1),
    .scope = Scope::file_only,
    .about = "The leader of the quorum forgets an observer that has not fetched for this long."};

inline constexpr Setting<Duration> glasslog_snapshot_delay_max{
    .key = "glasslog.metadata.snapshot.delay.max.ms",
    .default_value = Duration::seconds(600),
    .bounds = at_least(1),
    .scope = Scope::file_only,
    .about =
        "A snapshot of the metadata that is due waits at most this long for nodes that still "
        "fetch the previous one."};

inline constexpr Setting<Duration> glasslog_zookeeper_notification_lifetime{
    .key = "glasslog.zookeeper.notification.lifetime.ms",
    .default_value = Duration::seconds(900),
    .bounds = at_least(1),
    .scope = Scope::file_only,
    .about =
        "In ZooKeeper mode, a notification of a changed setting is deleted after this time, but "
        "not within three session timeouts."};

}  // namespace glasslog::settings
