#pragma once

// What Raft and the controller guarantee. "Ongaro" is D. Ongaro, Consensus: Bridging Theory and
// Practice, 2014.

#include "sim/specification/property.hpp"

namespace glasslog::sim {

namespace property {

inline constexpr Property quorum_sound{
    .name = "quorum-sound",
    .needs = Need::quorum,
    .statement =
        "The controllers agree on one metadata log, and lose nothing that it has committed."};

inline constexpr Property election_safety{
    .name = "election-safety",
    .checked_in = in_scenarios | in_raft,
    .part_of = &quorum_sound,
    .statement = "Each epoch has at most one leader.",
    .violated = tr_later("two nodes were elected in the same epoch"),
    .source = "Ongaro, figure 3.2"};

inline constexpr Property never_two_leaders_in_same_epoch{
    .name = "never-two-leaders-in-same-epoch",
    .checked_in = in_scenarios | in_raft,
    .part_of = &quorum_sound,
    .statement = "All voters and observers that name a leader for an epoch name the same one.",
    .violated = tr_later("nodes follow different leaders in the same epoch"),
    .source = "KIP-595"};

inline constexpr Property vote_once{
    .name = "vote-once",
    .checked_in = in_scenarios | in_raft,
    .part_of = &quorum_sound,
    .statement =
        "A node votes for at most one candidate in an epoch, and its epoch never decreases, even "
        "across restarts.",
    .violated = tr_later("a node has forgotten its vote or its epoch"),
    .source = "Ongaro, section 3.4"};

inline constexpr Property vote_durable{
    .name = "vote-durable",
    .checked_in = in_raft,
    .statement = "A vote is durable before it is sent.",
    .violated = tr_later("a vote was sent before it was on the disk"),
    .source = "Ongaro, section 3.8"};

inline constexpr Property leader_append_only{
    .name = "leader-append-only",
    .checked_in = in_raft,
    .statement = "A leader never truncates its own log.",
    .violated = tr_later("a leader has truncated its own log"),
    .source = "Ongaro, figure 3.2"};

inline constexpr Property log_matching{
    .name = "log-matching",
    .checked_in = in_scenarios | in_raft,
    .part_of = &quorum_sound,
    .statement =
        "If two logs have a batch with the same epoch and offset, they are equal up to this "
        "batch.",
    .violated = tr_later("the logs of two voters contradict each other"),
    .source = "Ongaro, figure 3.2"};

inline constexpr Property epoch_offset_unique{
    .name = "epoch-offset-unique",
    .checked_in = in_raft | in_partitions,
    .statement = "An epoch and an offset identify one batch, even if its leader crashes.",
    .violated = tr_later("two batches have the same epoch and offset"),
    .source = "KAFKA-10527"};

inline constexpr Property leader_completeness{
    .name = "leader-completeness",
    .checked_in = in_scenarios | in_raft,
    .part_of = &quorum_sound,
    .statement =
        "A record that is committed in one epoch is in the logs of the leaders of all later "
        "epochs.",
    .violated = tr_later("a new leader lacks a committed record"),
    .source = "Ongaro, figure 3.2"};

inline constexpr Property state_machine_safety{
    .name = "state-machine-safety",
    .checked_in = in_raft,
    .statement = "At each offset, all leaders commit the same batch, and all nodes apply it.",
    .violated = tr_later("nodes have applied different records"),
    .source = "Ongaro, figure 3.2"};

inline constexpr Property commit_monotonic{
    .name = "commit-monotonic",
    .checked_in = in_raft,
    .statement =
        "The high watermark of a running node never decreases, and a new leader reaches that of "
        "all earlier ones.",
    .violated = tr_later("the high watermark of the quorum has gone back")};

inline constexpr Property quorum_backed{
    .name = "quorum-backed",
    .checked_in = in_scenarios | in_raft,
    .part_of = &quorum_sound,
    .statement = "When a leader commits records, they are durable on a majority of its voters.",
    .violated = tr_later("a record was committed without a majority"),
    .source = "Ongaro, section 3.5"};

inline constexpr Property lone_voter_durable{
    .name = "lone-voter-durable",
    .checked_in = in_raft,
    .statement = "The only voter of a quorum sends no record before it is durable.",
    .violated = tr_later("the only voter has sent a record that is not on its disk")};

inline constexpr Property no_committed_truncation{
    .name = "no-committed-truncation",
    .checked_in = in_raft,
    .statement = "No node truncates a record that was committed in its epoch or earlier.",
    .violated = tr_later("a committed record was truncated"),
    .source = "KAFKA-12460"};

inline constexpr Property ready_at_epoch_start{
    .name = "ready-at-epoch-start",
    .checked_in = in_raft,
    .statement = "A leader serves reads only after it has committed the first record of its epoch.",
    .violated = tr_later("a new leader has served too early"),
    .source = "Ongaro, section 6.4"};

inline constexpr Property linearizable_read{
    .name = "linearizable-read",
    .checked_in = in_raft,
    .statement = "A read includes all records that were committed before it began.",
    .violated = tr_later("a read has returned outdated data"),
    .source = "Ongaro, section 6.4"};

inline constexpr Property only_committed_visible{
    .name = "only-committed-visible",
    .checked_in = in_scenarios | in_raft,
    .part_of = &quorum_sound,
    .needs = Need::controllers,
    .statement = "A node applies only committed records.",
    .violated = tr_later("a node has applied an uncommitted record")};

inline constexpr Property replica_determinism{
    .name = "replica-determinism",
    .checked_in = in_raft,
    .statement =
        "Nodes that have applied the log up to the same offset have the same state, from records "
        "or from a snapshot.",
    .violated = tr_later("the same log has led to different states")};

inline constexpr Property snapshot_prefix{
    .name = "snapshot-prefix",
    .checked_in = in_raft,
    .statement =
        "A snapshot has the state after the committed records below its end. Installing it "
        "removes no valid later record.",
    .violated = tr_later("a snapshot contradicts the committed log"),
    .source = "KIP-630"};

inline constexpr Property snapshot_at_log_start{
    .name = "snapshot-at-log-start",
    .checked_in = in_raft,
    .statement = "A log starts at 0, or at the end of a snapshot.",
    .violated = tr_later("records are missing between a snapshot and the log"),
    .source = "KIP-630"};

inline constexpr Property config_overlap{
    .name = "config-overlap",
    .checked_in = in_raft,
    .statement =
        "The majorities of any two voter sets that could act now have a voter in common. At most "
        "one change is uncommitted.",
    .violated = tr_later("two majorities can decide without each other"),
    .source = "Ongaro, section 4.1"};

inline constexpr Property voter_caught_up{
    .name = "voter-caught-up",
    .checked_in = in_raft,
    .statement =
        "A leader adds a voter only after it has durably fetched the first record of the epoch.",
    .violated = tr_later("a node became a voter before it had caught up"),
    .source = "KIP-853"};

inline constexpr Property removed_leader_resigns{
    .name = "removed-leader-resigns",
    .checked_in = in_raft,
    .statement = "A leader that removes itself resigns as soon as its removal is committed.",
    .violated = tr_later("a removed voter is still the leader"),
    .source = "KIP-853"};

inline constexpr Property local_sanity{
    .name = "local-sanity",
    .checked_in = in_raft,
    .statement = "Every step of a node keeps the invariants of its machine.",
    .violated = tr_later("the state of a voter is invalid")};

inline constexpr Property eventual_leader{
    .name = "eventual-leader",
    .checked_in = in_scenarios | in_raft,
    .part_of = &quorum_sound,
    .statement = "After the faults, there is one leader, and all nodes follow it.",
    .violated = tr_later("the nodes have not agreed on a leader")};

inline constexpr Property no_disruption{
    .name = "no-disruption",
    .checked_in = in_raft,
    .statement =
        "A returning node that cannot win an election does not depose a leader that has a "
        "majority.",
    .violated = tr_later("a healthy leader was deposed"),
    .source = "KIP-996"};

inline constexpr Property progress{
    .name = "progress",
    .checked_in = in_raft,
    .statement =
        "Without faults, a proposed record is committed on all nodes. A leader without a majority "
        "resigns.",
    .violated = tr_later("the quorum makes no progress")};

inline constexpr Property reconfig_not_stuck{
    .name = "reconfig-not-stuck",
    .checked_in = in_raft,
    .statement =
        "Without faults, a change of the voters is soon committed on all nodes, or removed from "
        "all.",
    .violated = tr_later("a change of the voters does not end"),
    .source = "KIP-853"};

inline constexpr Property metadata_log_matching{
    .name = "metadata-log-matching",
    .part_of = &quorum_sound,
    .needs = Need::controllers,
    .statement =
        "At the same offset of the metadata log, all controllers and brokers have the same "
        "metadata.",
    .violated = tr_later("two nodes have different metadata")};

inline constexpr Property broker_epochs{
    .name = "broker-epochs",
    .part_of = &quorum_sound,
    .statement =
        "A broker epoch identifies one incarnation of one broker, and the epochs of a broker "
        "increase. In ZooKeeper mode, it is the zxid of a registration of the broker's own "
        "process.",
    .violated = tr_later("a broker has a wrong epoch"),
    .source = "KIP-380, KIP-631"};

inline constexpr Property controller_exclusion{
    .name = "controller-exclusion",
    .checked_in = in_scenarios | in_zookeeper,
    .part_of = &quorum_sound,
    .statement =
        "Each epoch has one controller. It writes only while its epoch is the latest, and only "
        "after it has the metadata of all earlier ones.",
    .violated = tr_later("a controller has acted outside its epoch")};

inline constexpr Property acked_topics_kept{
    .name = "acked-topics-kept",
    .part_of = &quorum_sound,
    .needs = Need::topic_creators,
    .statement =
        "At the end, every controller has every topic whose creation was acknowledged, with the "
        "same id.",
    .violated = tr_later("an acknowledged topic was lost")};

inline constexpr const Property* quorum_list[]{&quorum_sound,
                                               &election_safety,
                                               &never_two_leaders_in_same_epoch,
                                               &vote_once,
                                               &vote_durable,
                                               &leader_append_only,
                                               &log_matching,
                                               &epoch_offset_unique,
                                               &leader_completeness,
                                               &state_machine_safety,
                                               &commit_monotonic,
                                               &quorum_backed,
                                               &lone_voter_durable,
                                               &no_committed_truncation,
                                               &ready_at_epoch_start,
                                               &linearizable_read,
                                               &only_committed_visible,
                                               &replica_determinism,
                                               &snapshot_prefix,
                                               &snapshot_at_log_start,
                                               &config_overlap,
                                               &voter_caught_up,
                                               &removed_leader_resigns,
                                               &local_sanity,
                                               &eventual_leader,
                                               &no_disruption,
                                               &progress,
                                               &reconfig_not_stuck,
                                               &metadata_log_matching,
                                               &broker_epochs,
                                               &controller_exclusion,
                                               &acked_topics_kept};

}  // namespace property

inline constexpr PropertySubject quorum_subject{
    .title = "The quorum and the controller",
    .introduction =
        "Raft, and the metadata that it replicates. In ZooKeeper mode, the ensemble must keep "
        "those that a scenario can name.",
    .properties = property::quorum_list};

}  // namespace glasslog::sim
