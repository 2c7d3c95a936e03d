#pragma once

// What consumer groups, streams groups and share groups guarantee.

#include "sim/specification/property.hpp"

namespace glasslog::sim {

namespace property {

inline constexpr Property groups_sound{
    .name = "groups-sound",
    .needs = Need::groups,
    .statement = "The coordinators and the members of each group agree on owners and offsets."};

inline constexpr Property single_owner{
    .name = "single-owner",
    .part_of = &groups_sound,
    .statement =
        "No two current members act as the owner of a partition. A static member that has missed "
        "a rebalance, or has left, does not count.",
    .violated = tr_later("two members own the same partition"),
    .source = "KIP-848, KIP-345"};

inline constexpr Property commit_fenced{
    .name = "commit-fenced",
    .part_of = &groups_sound,
    .statement =
        "A coordinator accepts a commit only from a current member with a valid generation.",
    .violated = tr_later("an outdated member has committed an offset"),
    .source = "KIP-1251"};

inline constexpr Property committed_no_regress{
    .name = "committed-no-regress",
    .part_of = &groups_sound,
    .statement =
        "Only the owner of a partition, or the member that has committed its offset, moves this "
        "offset back.",
    .violated = tr_later("a committed offset has moved backwards")};

inline constexpr Property offsets_survive_failover{
    .name = "offsets-survive-failover",
    .part_of = &groups_sound,
    .statement =
        "The newest coordinator has the last acknowledged commit of every partition, or a later "
        "one, and knows each static member that has partitions. No offset expires early.",
    .violated = tr_later("a committed offset was lost")};

inline constexpr Property generation_monotonic{
    .name = "generation-monotonic",
    .part_of = &groups_sound,
    .statement =
        "At one coordinator, the generation of a group and the epoch of a member never decrease. "
        "Each rebalance has a new generation.",
    .violated = tr_later("the generation of a group has gone back")};

inline constexpr Property resume_rule{
    .name = "resume-rule",
    .part_of = &groups_sound,
    .statement =
        "A member reads a new partition from the committed offset. It uses its reset policy only "
        "if the log has no such offset.",
    .violated = tr_later("a member has resumed at the wrong offset")};

inline constexpr Property groups_converge{
    .name = "groups-converge",
    .part_of = &groups_sound,
    .statement =
        "After the end, each group with a running member becomes stable, each partition gets one "
        "owner, and this owner commits all records. Members with one topic share it evenly.",
    .violated = tr_later("a consumer group has not caught up")};

inline constexpr Property at_least_once{
    .name = "at-least-once",
    .needs = Need::groups,
    .statement =
        "A group processes every record below its position. Kafka allows a gap if a member "
        "commits first or starts at `latest`, or if the records are gone.",
    .violated = tr_later("a consumer group has skipped records")};

inline constexpr Property at_most_once{
    .name = "at-most-once",
    .needs = Need::groups,
    .statement =
        "A group processes no record twice. Kafka promises this only if all members commit first, "
        "and the group keeps its offsets.",
    .violated = tr_later("a consumer group has processed records twice")};

inline constexpr Property tasks_sound{
    .name = "tasks-sound",
    .needs = Need::streams,
    .statement = "The members of each streams group agree on its tasks."};

inline constexpr Property one_active_task{.name = "one-active-task",
                                          .part_of = &tasks_sound,
                                          .statement = "No two current members run the same task.",
                                          .violated = tr_later("two members run the same task"),
                                          .source = "KIP-1071"};

inline constexpr Property one_copy_per_process{
    .name = "one-copy-per-process",
    .part_of = &tasks_sound,
    .statement =
        "The members of one process have a task at most once, active or standby, because they "
        "share its directory.",
    .violated = tr_later("a process has the same task twice"),
    .source = "KIP-1071"};

inline constexpr Property tasks_assigned{
    .name = "tasks-assigned",
    .part_of = &tasks_sound,
    .statement =
        "After the end, the internal topics exist, and each task gets its owner and its standby "
        "copies, unless the input has grown beyond those topics.",
    .violated = tr_later("a task lacks its owner or a standby copy"),
    .source = "KIP-1071"};

inline constexpr const Property* group_list[]{&groups_sound,
                                              &single_owner,
                                              &commit_fenced,
                                              &committed_no_regress,
                                              &offsets_survive_failover,
                                              &generation_monotonic,
                                              &resume_rule,
                                              &groups_converge,
                                              &at_least_once,
                                              &at_most_once,
                                              &tasks_sound,
                                              &one_active_task,
                                              &one_copy_per_process,
                                              &tasks_assigned};

}  // namespace property

inline constexpr PropertySubject group_subject{
    .title = "Consumer groups and streams groups",
    .introduction =
        "The coordinator, the client library and the application. A member that was expelled may "
        "act until it notices; its commits are refused.",
    .properties = property::group_list};

namespace property {

inline constexpr Property queues_sound{
    .name = "queues-sound",
    .needs = Need::queues,
    .statement = "Each record of a share group is finished once, and none is forgotten."};

inline constexpr Property one_lock_holder{
    .name = "one-lock-holder",
    .part_of = &queues_sound,
    .statement = "A leader locks a record for one member, and only this member acknowledges it.",
    .violated = tr_later("two workers hold the same record"),
    .source = "KIP-932"};

inline constexpr Property accepted_stays{
    .name = "accepted-stays",
    .part_of = &queues_sound,
    .statement =
        "A record is not delivered after its acceptance or rejection was confirmed, except by a "
        "leader that has missed its successor.",
    .violated = tr_later("a finished record was delivered again"),
    .source = "KIP-932"};

inline constexpr Property delivery_limit{
    .name = "delivery-limit",
    .part_of = &queues_sound,
    .statement =
        "Each delivery raises the count of a record by one, and never above the limit. A new "
        "leader "
        "knows of a delivery whose release was confirmed.",
    .violated = tr_later("a record was delivered more often than the limit"),
    .source = "KIP-932"};

inline constexpr Property no_record_passed{
    .name = "no-record-passed",
    .part_of = &queues_sound,
    .statement =
        "The start offset passes only finished records. A record is finished only by a worker, at "
        "the delivery limit, or because the group cannot read it.",
    .violated = tr_later("a share group has skipped a record"),
    .source = "KIP-932"};

inline constexpr Property queue_drains{
    .name = "queue-drains",
    .part_of = &queues_sound,
    .statement = "After the faults, a share group with a running worker finishes all records.",
    .violated = tr_later("a share group has not finished its records")};

inline constexpr Property dead_letters_exact{
    .name = "dead-letters-exact",
    .part_of = &queues_sound,
    .needs = Need::dead_letters,
    .statement =
        "In a group with a dead-letter topic, each record that was given up has a letter, and no "
        "accepted record has one.",
    .violated = tr_later("a dead letter is missing or wrong"),
    .source = "KIP-1191"};

inline constexpr Property worked_once{
    .name = "worked-once",
    .needs = Need::queues,
    .not_promised = "a share group may deliver a record again",
    .statement = "No record is processed twice. A share group does not guarantee this.",
    .violated = tr_later("a share group has processed a record twice")};

inline constexpr Property worked_in_order{
    .name = "worked-in-order",
    .needs = Need::queues,
    .not_promised = "a share group delivers records in any order",
    .statement = "No record is processed after a later one. A share group does not guarantee this.",
    .violated = tr_later("a share group has processed records out of order")};

inline constexpr const Property* queue_list[]{&queues_sound,
                                              &one_lock_holder,
                                              &accepted_stays,
                                              &delivery_limit,
                                              &no_record_passed,
                                              &queue_drains,
                                              &dead_letters_exact,
                                              &worked_once,
                                              &worked_in_order};

}  // namespace property

inline constexpr PropertySubject queue_subject{
    .title = "Share groups",
    .introduction = "The leaders that lock records, and the workers that process them.",
    .properties = property::queue_list};

}  // namespace glasslog::sim
