#pragma once

// Share groups (KIP-932), their dead letters, and the topic that stores their state.

#include "core/config/checks.hpp"
#include "core/config/setting.hpp"

namespace glasslog::settings {

inline constexpr config::Prose share_groups_title = "Share groups";

inline constexpr Setting<std::int32_t> group_share_max_size{
    .key = "group.share.max.size",
    .default_value = 200,
    .bounds = between(1, 1'000),
    .about = "A share group refuses members beyond this number."};

inline constexpr Setting<Duration> group_share_session_timeout{
    .key = "group.share.session.timeout.ms",
    .default_value = Duration::seconds(45),
    .bounds = at_least(1),
    .per_group = {.key = "share.session.timeout.ms",
                  .lowest = {"group.share.min.session.timeout.ms", 45'000},
                  .highest = {"group.share.max.session.timeout.ms", 60'000}},
    .about = "A member of a share group is removed after this time without a heartbeat."};

inline constexpr Setting<Duration> group_share_heartbeat_interval{
    .key = "group.share.heartbeat.interval.ms",
    .default_value = Duration::seconds(5),
    .bounds = at_least(1),
    .per_group = {.key = "share.heartbeat.interval.ms",
                  .lowest = {"group.share.min.heartbeat.interval.ms", 5'000},
                  .highest = {"group.share.max.heartbeat.interval.ms", 15'000}},
    .about =
        "A member of a share group sends heartbeats at this interval, and learns of a new "
        "assignment as often."};

inline constexpr Setting<Duration> group_share_assignment_interval{
    .key = "group.share.assignment.interval.ms",
    .default_value = Duration::seconds(1),
    .bounds = at_least(0),
    .scope = Scope::cluster_wide,
    .effect = Effect::after_restart,
    .per_group = {.key = "share.assignment.interval.ms",
                  .lowest = {"group.share.min.assignment.interval.ms", 0},
                  .highest = {"group.share.max.assignment.interval.ms", 15'000}},
    .about = "A large share group computes a new assignment at most once in this time."};

inline constexpr Setting<Duration> group_share_record_lock_duration{
    .key = "group.share.record.lock.duration.ms",
    .default_value = Duration::seconds(30),
    .bounds = at_least(1),
    .per_group = {.key = "share.record.lock.duration.ms",
                  .lowest = {"group.share.min.record.lock.duration.ms", 15'000},
                  .highest = {"group.share.max.record.lock.duration.ms", 60'000}},
    .about =
        "A record that is not acknowledged within this time is released, and can be delivered "
        "again."};

inline constexpr Setting<std::int32_t> group_share_delivery_count_limit{
    .key = "group.share.delivery.count.limit",
    .default_value = 5,
    .bounds = between(1, 25),
    .per_group = {.key = "share.delivery.count.limit",
                  .lowest = {"group.share.min.delivery.count.limit", 2},
                  .highest = {"group.share.max.delivery.count.limit", 10}},
    .about =
        "A record that was delivered this many times without success is archived, and is not "
        "delivered again."};

inline constexpr Setting<std::int32_t> group_share_partition_max_record_locks{
    .key = "group.share.partition.max.record.locks",
    .default_value = 2'000,
    .bounds = between(1, 10'000),
    .per_group = {.key = "share.partition.max.record.locks",
                  .lowest = {"group.share.min.partition.max.record.locks", 100},
                  .highest = {"group.share.max.partition.max.record.locks", 4'000}},
    .about =
        "A share group can be this many records ahead of its oldest unfinished record in a "
        "partition. Then it gets no new ones."};

inline constexpr Setting<std::int32_t> group_share_max_share_sessions{
    .key = "group.share.max.share.sessions",
    .default_value = 2'000,
    .bounds = at_least(1),
    .about =
        "A broker refuses share sessions beyond this number. Each consumer needs one at each "
        "leader that it reads from."};

inline constexpr Setting<Text> errors_deadletterqueue_topic_name_prefix{
    .key = "errors.deadletterqueue.topic.name.prefix",
    .default_value = "dlq.",
    .scope = Scope::cluster_wide,
    .about =
        "Dead letters are written only to topics whose name starts with this, so a group cannot "
        "write to any topic it likes."};

inline constexpr Setting<bool> errors_deadletterqueue_auto_create_topics_enable{
    .key = "errors.deadletterqueue.auto.create.topics.enable",
    .default_value = false,
    .scope = Scope::cluster_wide,
    .about = "Creates the dead-letter topic of a group if it is missing."};

inline constexpr Setting<std::int32_t> share_coordinator_state_topic_num_partitions{
    .key = "share.coordinator.state.topic.num.partitions",
    .default_value = 50,
    .bounds = at_least(1),
    .about = "The topic __share_group_state is created with this many partitions."};

inline constexpr Setting<std::int16_t> share_coordinator_state_topic_replication_factor{
    .key = "share.coordinator.state.topic.replication.factor",
    .default_value = 3,
    .default_note = "3, or all brokers",
    .bounds = at_least(1),
    .about =
        "The topic __share_group_state is created with this many replicas, and no share group gets "
        "records until so many brokers run. Without this setting, it gains replicas as brokers "
        "join."};

inline constexpr Setting<std::int16_t> share_coordinator_state_topic_min_isr{
    .key = "share.coordinator.state.topic.min.isr",
    .default_value = 2,
    .default_note = "2 from three replicas on, else 1",
    .bounds = at_least(1),
    .about = "The topic __share_group_state is created with this min.insync.replicas."};

inline constexpr Setting<std::int32_t> share_coordinator_state_topic_segment_bytes{
    .key = "share.coordinator.state.topic.segment.bytes",
    .default_value = 104'857'600,
    .bounds = at_least(1 << 20),
    .about = "The topic __share_group_state is created with this segment.bytes."};

inline constexpr Setting<std::int32_t> share_coordinator_updates_per_snapshot{
    .key = "share.coordinator.snapshot.update.records.per.snapshot",
    .default_value = 500,
    .bounds = at_least(0),
    .about =
        "The coordinator writes the whole state of a partition after this many updates, so that "
        "the older records can be deleted."};

inline constexpr Setting<Duration> share_coordinator_write_timeout{
    .key = "share.coordinator.write.timeout.ms",
    .default_value = Duration::seconds(5),
    .bounds = at_least(1),
    .about =
        "A write to __share_group_state fails if the replicas do not have it within this time."};

inline constexpr GroupSetting<Text> share_auto_offset_reset{
    .key = "share.auto.offset.reset",
    .default_value = "latest",
    .check = config::offset_reset_complaint,
    .about =
        "Decides where a share group starts in a partition that is new to it: at earliest, at "
        "latest, or some time ago, as in by_duration:PT1H."};

inline constexpr std::string_view isolation_levels[] = {"read_committed", "read_uncommitted"};
inline constexpr GroupSetting<Text> share_isolation_level{
    .key = "share.isolation.level",
    .default_value = "read_uncommitted",
    .default_note = "read_committed; with glasslog.defaults=kafka, read_uncommitted",
    .bounds = one_of(isolation_levels),
    .about =
        "With read_committed, the share group gets the records of a transaction only once it has "
        "committed."};

inline constexpr GroupSetting<bool> share_renew_acknowledge_enable{
    .key = "share.renew.acknowledge.enable",
    .default_value = true,
    .about = "Lets a member renew the lock of a record that it needs more time for."};

inline constexpr GroupSetting<Text> errors_deadletterqueue_topic_name{
    .key = "errors.deadletterqueue.topic.name",
    .default_value = "",
    .about =
        "The share group writes a dead letter to this topic for each record that it gives up on."};

inline constexpr GroupSetting<bool> errors_deadletterqueue_copy_record_enable{
    .key = "errors.deadletterqueue.copy.record.enable",
    .default_value = false,
    .about =
        "A dead letter also carries the key and value of the record, besides the headers that "
        "point to it."};

}  // namespace glasslog::settings
