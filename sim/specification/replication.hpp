#pragma once

// What the replicas of a partition guarantee, and when a cluster must make progress.

#include "sim/specification/property.hpp"

namespace glasslog::sim {

namespace property {

inline constexpr Property replication_sound{
    .name = "replication-sound",
    .needs = Need::brokers,
    .statement = "The replicas of each partition agree on what is committed, and keep it."};

inline constexpr Property one_leader_per_epoch{
    .name = "one-leader-per-epoch",
    .part_of = &replication_sound,
    .statement = "At most one broker leads a partition in each leader epoch.",
    .violated = tr_later("two brokers have led a partition in the same epoch"),
    .source = "KIP-101"};

inline constexpr Property committed_records_same{
    .name = "committed-records-same",
    .checked_in = in_scenarios | in_partitions,
    .part_of = &replication_sound,
    .statement =
        "Below their high watermarks, all replicas have the same batches, and a committed batch "
        "never changes.",
    .violated = tr_later("a committed record has changed")};

inline constexpr Property committed_records_recovered{
    .name = "committed-records-recovered",
    .part_of = &replication_sound,
    .statement =
        "When only its process has ended, a replica recovers all records below its high "
        "watermark.",
    .violated = tr_later("a replica has lost committed records in a restart")};

inline constexpr Property consumed_is_committed{
    .name = "consumed-is-committed",
    .part_of = &replication_sound,
    .statement = "No consumer receives a record above the high watermark.",
    .violated = tr_later("a consumer has received an uncommitted record")};

inline constexpr Property leader_candidate_complete{
    .name = "leader-candidate-complete",
    .checked_in = in_scenarios | in_partitions,
    .part_of = &replication_sound,
    .needs = Need::several_brokers,
    .statement =
        "Every running broker that could be elected has all committed records. This fails one "
        "step before records are lost.",
    .violated = tr_later("a broker that lacks committed records can be elected"),
    .source = "KIP-966"};

inline constexpr Property replicas_equal{
    .name = "replicas-equal",
    .part_of = &replication_sound,
    .needs = Need::several_brokers,
    .statement =
        "At the end, when all replicas are in sync, their logs are equal above the compacted "
        "offsets.",
    .violated = tr_later("the replicas of a partition differ")};

inline constexpr Property log_contiguous{
    .name = "log-contiguous",
    .needs = Need::brokers,
    .statement =
        "Each batch begins where the previous one ends. A follower may skip offsets that were "
        "compacted.",
    .violated = tr_later("a log has a gap or an overlap")};

inline constexpr Property high_watermark_sound{
    .name = "high-watermark-sound",
    .needs = Need::brokers,
    .statement =
        "The high watermark of a replica never passes its log end. While its process runs, only a "
        "truncation lowers it.",
    .violated = tr_later("a high watermark has gone back or passed the log end")};

inline constexpr Property replication_quorum_superset{
    .name = "replication-quorum-superset",
    .checked_in = in_partitions,
    .statement =
        "A current leader waits for every member of the ISR that the controller has committed.",
    .violated = tr_later("a leader does not wait for an in-sync replica"),
    .source = "KIP-497"};

inline constexpr Property prefix_after_reconcile{
    .name = "prefix-after-reconcile",
    .checked_in = in_partitions,
    .statement =
        "A follower that has appended a response has a prefix of its leader's log. Neither side "
        "uses an outdated Fetch.",
    .violated = tr_later("the log of a follower differs from that of its leader"),
    .source = "KIP-320, KAFKA-6880"};

inline constexpr Property end_offset_monotonic{
    .name = "end-offset-monotonic",
    .checked_in = in_partitions,
    .statement =
        "The end offset that a client receives never decreases, even if the leader changes.",
    .violated = tr_later("the end of a partition has moved backwards"),
    .source = "KIP-207"};

inline constexpr Property consumed_stable{
    .name = "consumed-stable",
    .checked_in = in_partitions,
    .statement =
        "A record that a consumer has read is committed, and every later read and leader has it "
        "at the same offset.",
    .violated = tr_later("a record has changed after it was read")};

inline constexpr Property unclean_exclusion{
    .name = "unclean-exclusion",
    .checked_in = in_partitions,
    .statement =
        "A replica that has lost records cannot be elected until a leader adds it to the ISR "
        "again.",
    .violated = tr_later("a broker that has lost records can be elected"),
    .source = "KIP-966"};

inline constexpr Property min_isr_respected{
    .name = "min-isr-respected",
    .checked_in = in_partitions,
    .statement =
        "While the ISR is smaller than `min.insync.replicas`, nothing is committed or "
        "acknowledged with `acks=all`.",
    .violated = tr_later("records were committed with too few replicas"),
    .source = "KIP-966"};

inline constexpr Property stale_leader_fenced{
    .name = "stale-leader-fenced",
    .checked_in = in_partitions,
    .statement =
        "A leader that has missed its successor acknowledges only batches that the successor has.",
    .violated = tr_later("an old leader has acknowledged records that the new one lacks"),
    .source = "KIP-101, KIP-497"};

inline constexpr Property partition_sanity{
    .name = "partition-sanity",
    .checked_in = in_partitions,
    .statement = "Every step of a replica keeps the invariants of its machine.",
    .violated = tr_later("the state of a replica is invalid")};

inline constexpr Property controller_sanity{
    .name = "controller-sanity",
    .checked_in = in_partitions,
    .statement = "Every decision of the controller keeps the invariants of its machine.",
    .violated = tr_later("the state of the controller is invalid")};

inline constexpr Property isr_heals{
    .name = "isr-heals",
    .checked_in = in_partitions,
    .statement =
        "After the faults, a partition has a leader, all replicas are in sync, and a new batch is "
        "acknowledged.",
    .violated = tr_later("a partition has not recovered from the faults")};

inline constexpr const Property* replication_list[]{&replication_sound,
                                                    &one_leader_per_epoch,
                                                    &committed_records_same,
                                                    &committed_records_recovered,
                                                    &consumed_is_committed,
                                                    &leader_candidate_complete,
                                                    &replicas_equal,
                                                    &log_contiguous,
                                                    &high_watermark_sound,
                                                    &replication_quorum_superset,
                                                    &prefix_after_reconcile,
                                                    &end_offset_monotonic,
                                                    &consumed_stable,
                                                    &unclean_exclusion,
                                                    &min_isr_respected,
                                                    &stale_leader_fenced,
                                                    &partition_sanity,
                                                    &controller_sanity,
                                                    &isr_heals};

}  // namespace property

inline constexpr PropertySubject replication_subject{
    .title = "Replication",
    .introduction = "The leader and the followers of a partition.",
    .properties = property::replication_list};

namespace property {

inline constexpr Property quorum_available{
    .name = "quorum-available",
    .needs = Need::controllers,
    .statement =
        "While a majority of the voters can reach each other, there is an active controller.",
    .violated = tr_later("there is no controller, although one could be elected")};

inline constexpr Property partitions_available{
    .name = "partitions-available",
    .needs = Need::quorum,
    .statement =
        "While enough brokers can reach each other and the controller, each partition has a "
        "leader, and commits records.",
    .violated = tr_later("a partition is unavailable, although enough brokers work")};

inline constexpr Property no_commit_stall{
    .name = "no-commit-stall",
    .needs = Need::quorum,
    .not_promised = "it is promised only while nothing but log directories fail",
    .statement =
        "While most replicas are in sync, the high watermark does not stay below the log end for "
        "half of `replica.lag.time.max.ms`. Use it in scenarios in which only log directories "
        "fail.",
    .violated = tr_later("a partition has stopped committing records")};

inline constexpr Property loads_served{
    .name = "loads-served",
    .needs = Need::brokers,
    .statement =
        "In the frozen phase, each producer gets a new record acknowledged, and each consumer and "
        "group receives it, although nobody helps.",
    .violated = tr_later("clients are not served, although enough servers work")};

inline constexpr Property leader_stays{
    .name = "leader-stays",
    .needs = Need::controllers,
    .statement = "In the frozen phase, no election deposes an active controller that has no fault.",
    .violated = tr_later("a healthy controller was deposed"),
    .source = "KIP-996"};

inline constexpr const Property* availability_list[]{
    &quorum_available, &partitions_available, &no_commit_stall, &loads_served, &leader_stays};

}  // namespace property

inline constexpr PropertySubject availability_subject{
    .title = "Availability",
    .introduction =
        "The cluster must work as far as the present faults allow. It has time for all its "
        "timeouts after each change of the faults.",
    .properties = property::availability_list};

}  // namespace glasslog::sim
