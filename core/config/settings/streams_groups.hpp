#pragma once

// Streams groups (KIP-1071).

#include "core/config/setting.hpp"

namespace glasslog::settings {

inline constexpr config::Prose streams_groups_title = "Streams groups";

inline constexpr Setting<std::int32_t> group_streams_max_size{
    .key = "group.streams.max.size",
    .default_value = INT32_MAX,
    .bounds = at_least(1),
    .about = "A streams group refuses members beyond this number."};

inline constexpr Setting<Duration> group_streams_session_timeout{
    .key = "group.streams.session.timeout.ms",
    .default_value = Duration::seconds(45),
    .bounds = at_least(1),
    .per_group = {.key = "streams.session.timeout.ms",
                  .lowest = {"group.streams.min.session.timeout.ms", 45'000},
                  .highest = {"group.streams.max.session.timeout.ms", 60'000}},
    .about =
        "A member of a streams group is removed after this time without a heartbeat, and others "
        "get its tasks."};

inline constexpr Setting<Duration> group_streams_heartbeat_interval{
    .key = "group.streams.heartbeat.interval.ms",
    .default_value = Duration::seconds(5),
    .bounds = at_least(1),
    .per_group = {.key = "streams.heartbeat.interval.ms",
                  .lowest = {"group.streams.min.heartbeat.interval.ms", 5'000},
                  .highest = {"group.streams.max.heartbeat.interval.ms", 15'000}},
    .about =
        "A member of a streams group sends heartbeats at this interval, and learns of a new "
        "assignment as often."};

inline constexpr Setting<Duration> group_streams_assignment_interval{
    .key = "group.streams.assignment.interval.ms",
    .default_value = Duration::seconds(1),
    .bounds = at_least(0),
    .scope = Scope::cluster_wide,
    .effect = Effect::after_restart,
    .per_group = {.key = "streams.assignment.interval.ms",
                  .lowest = {"group.streams.min.assignment.interval.ms", 0},
                  .highest = {"group.streams.max.assignment.interval.ms", 15'000}},
    .about = "A large streams group computes a new assignment at most once in this time."};

inline constexpr Setting<Duration> group_streams_initial_rebalance_delay{
    .key = "group.streams.initial.rebalance.delay.ms",
    .default_value = Duration::seconds(3),
    .bounds = at_least(0),
    .per_group = {.key = "streams.initial.rebalance.delay.ms"},
    .about = "An empty streams group waits this long for further members before it assigns tasks."};

inline constexpr Setting<std::int32_t> group_streams_num_standby_replicas{
    .key = "group.streams.num.standby.replicas",
    .default_value = 0,
    .bounds = between(0, 100),
    .per_group = {.key = "streams.num.standby.replicas",
                  .highest = {"group.streams.max.standby.replicas", 2}},
    .about =
        "Each task with state gets this many standby tasks, which take over quickly when its "
        "member fails."};

inline constexpr Setting<Text> group_streams_assignors{
    .key = "group.streams.assignors",
    .type = Type::list,
    .default_value = "sticky",
    .about = "Names the assignor of tasks. The node does not start with any but sticky."};

inline constexpr Setting<Text> group_streams_rack_aware_assignment_tags{
    .key = "group.streams.rack.aware.assignment.tags",
    .type = Type::list,
    .default_value = "",
    .per_group = {.key = "streams.rack.aware.assignment.tags"},
    .about =
        "A member that lacks one of these client tags gets a warning. The assignor does not use "
        "the tags."};

inline constexpr Setting<Text> group_streams_topology_description_plugin{
    .key = "group.streams.topology.description.plugin.class",
    .type = Type::class_name,
    .about =
        "With Kafka's InMemoryTopologyDescriptionPlugin, members send a description of their "
        "topology, which tools can then show."};

inline constexpr std::string_view streams_assignors[] = {"sticky"};
inline constexpr GroupSetting<Text> streams_assignor_name{
    .key = "streams.assignor.name",
    .default_value = "sticky",
    .bounds = one_of(streams_assignors),
    .about = "Names the assignor of the tasks of this streams group. Only sticky exists."};

}  // namespace glasslog::settings
