#pragma once

// Classic groups, groups of the consumer protocol (KIP-848), and committed offsets.

#include "core/config/checks.hpp"
#include "core/config/setting.hpp"

namespace glasslog::settings {

inline constexpr config::Prose groups_title = "Groups and their offsets";

inline constexpr Setting<Text> group_coordinator_rebalance_protocols{
    .key = "group.coordinator.rebalance.protocols",
    .type = Type::list,
    .default_value = "classic,consumer,streams",
    .about =
        "Groups of the protocols consumer and streams are refused unless this list names them. "
        "Classic groups always work."};

inline constexpr Setting<Duration> group_min_session_timeout{
    .key = "group.min.session.timeout.ms",
    .default_value = Duration::seconds(6),
    .bounds = at_least(0),
    .about = "A member of a classic group cannot join with a shorter session timeout than this."};

inline constexpr Setting<Duration> group_max_session_timeout{
    .key = "group.max.session.timeout.ms",
    .default_value = Duration::seconds(1'800),
    .bounds = at_least(1),
    .about = "A member of a classic group cannot join with a longer session timeout than this."};

inline constexpr Setting<Duration> group_initial_rebalance_delay{
    .key = "group.initial.rebalance.delay.ms",
    .default_value = Duration::seconds(3),
    .bounds = at_least(0),
    .about =
        "An empty classic group waits this long for further members, which saves rebalances when "
        "many start together."};

inline constexpr Setting<std::int32_t> group_max_size{
    .key = "group.max.size",
    .default_value = INT32_MAX,
    .bounds = at_least(1),
    .about = "A classic group refuses members beyond this number."};

inline constexpr Setting<std::int32_t> group_consumer_max_size{
    .key = "group.consumer.max.size",
    .default_value = INT32_MAX,
    .bounds = at_least(1),
    .about = "A group of the consumer protocol refuses members beyond this number."};

inline constexpr Setting<Duration> group_consumer_session_timeout{
    .key = "group.consumer.session.timeout.ms",
    .default_value = Duration::seconds(45),
    .bounds = at_least(1),
    .per_group = {.key = "consumer.session.timeout.ms",
                  .lowest = {"group.consumer.min.session.timeout.ms", 45'000},
                  .highest = {"group.consumer.max.session.timeout.ms", 60'000}},
    .about =
        "A member of a group of the consumer protocol is removed after this time without a "
        "heartbeat, and others get its partitions."};

inline constexpr Setting<Duration> group_consumer_heartbeat_interval{
    .key = "group.consumer.heartbeat.interval.ms",
    .default_value = Duration::seconds(5),
    .bounds = at_least(1),
    .per_group = {.key = "consumer.heartbeat.interval.ms",
                  .lowest = {"group.consumer.min.heartbeat.interval.ms", 5'000},
                  .highest = {"group.consumer.max.heartbeat.interval.ms", 15'000}},
    .about =
        "A member of a group of the consumer protocol sends heartbeats at this interval, and "
        "learns of a new assignment as often."};

inline constexpr Setting<Duration> group_consumer_assignment_interval{
    .key = "group.consumer.assignment.interval.ms",
    .default_value = Duration::seconds(1),
    .bounds = at_least(0),
    .scope = Scope::cluster_wide,
    .effect = Effect::after_restart,
    .per_group = {.key = "consumer.assignment.interval.ms",
                  .lowest = {"group.consumer.min.assignment.interval.ms", 0},
                  .highest = {"group.consumer.max.assignment.interval.ms", 15'000}},
    .about =
        "A large group of the consumer protocol computes a new assignment at most once in this "
        "time."};

inline constexpr Setting<Text> group_consumer_assignors{
    .key = "group.consumer.assignors",
    .type = Type::list,
    .default_value = "uniform,range",
    .about =
        "Members can choose among these assignors: uniform, range or both. The first is the "
        "default."};

inline constexpr Setting<Text> group_consumer_migration_policy{
    .key = "group.consumer.migration.policy",
    .default_value = "bidirectional",
    .about =
        "Decides whether a group with members can change between the classic and the consumer "
        "protocol: bidirectional, upgrade, downgrade or disabled."};

inline constexpr Setting<std::int32_t> offsets_topic_num_partitions{
    .key = "offsets.topic.num.partitions",
    .default_value = 50,
    .bounds = at_least(1),
    .about =
        "The topic __consumer_offsets is created with this many partitions, over which the groups "
        "are spread."};

inline constexpr Setting<std::int16_t> offsets_topic_replication_factor{
    .key = "offsets.topic.replication.factor",
    .default_value = 3,
    .default_note = "3, or all brokers",
    .bounds = at_least(1),
    .about =
        "The topic __consumer_offsets is created with this many replicas, and no group works until "
        "so many brokers run. Without this setting, it gains replicas as brokers join."};

inline constexpr Setting<std::int32_t> offsets_topic_segment_bytes{
    .key = "offsets.topic.segment.bytes",
    .default_value = 104'857'600,
    .bounds = at_least(1 << 20),
    .about =
        "The topic __consumer_offsets is created with this segment.bytes. Smaller segments are "
        "compacted sooner, so a coordinator loads faster."};

inline constexpr Setting<Duration> offsets_commit_timeout{
    .key = "offsets.commit.timeout.ms",
    .default_value = Duration::seconds(5),
    .bounds = at_least(1),
    .about =
        "A write to __consumer_offsets fails if the replicas do not have it within this time."};

inline constexpr Setting<std::int32_t> offset_metadata_max_bytes{
    .key = "offset.metadata.max.bytes",
    .default_value = 4'096,
    .bounds = at_least(0),
    .about = "The commit of an offset is rejected if its metadata is longer than this."};

inline constexpr Setting<std::int32_t> offsets_retention_minutes{
    .key = "offsets.retention.minutes",
    .default_value = 10'080,
    .bounds = at_least(1),
    .about =
        "Offsets that no member uses are deleted after this time. A consumer that returns later "
        "starts as if it were new."};

inline constexpr Setting<Duration> offsets_retention_check_interval{
    .key = "offsets.retention.check.interval.ms",
    .type = Type::int64,
    .default_value = Duration::seconds(600),
    .bounds = at_least(1),
    .about = "The coordinator looks for expired offsets at this interval."};

inline constexpr Setting<std::int64_t> glasslog_groups_memory_bytes{
    .key = "glasslog.groups.memory.bytes",
    .default_value = 134'217'728,
    .bounds = at_least(1),
    .scope = Scope::file_only,
    .about =
        "The groups of one partition of __consumer_offsets may use this much memory. At the limit, "
        "new groups, members and offsets of users above their share are refused."};

}  // namespace glasslog::settings
