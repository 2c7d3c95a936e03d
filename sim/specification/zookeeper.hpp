#pragma once

// What a ZooKeeper ensemble, the recipes of its clients, and a controller in ZooKeeper mode
// guarantee.

#include "sim/specification/quorum.hpp"

namespace glasslog::sim {

namespace property {

inline constexpr Property ensemble_sound{
    .name = "ensemble-sound",
    .needs = Need::ensemble,
    .statement =
        "The servers agree on one history of the tree, and each session sees it in order."};

// The ensemble runs the same Raft as the controllers. Its properties have names of their own,
// because a scenario can have both.
constexpr Property of_ensemble(const Property& raft, std::string_view name) {
    Property own = raft;
    own.name = name;
    own.checked_in = in_scenarios;
    own.part_of = &ensemble_sound;
    own.original = &raft;
    return own;
}

inline constexpr Property ensemble_election_safety =
    of_ensemble(election_safety, "ensemble-election-safety");
inline constexpr Property ensemble_never_two_leaders_in_same_epoch =
    of_ensemble(never_two_leaders_in_same_epoch, "ensemble-never-two-leaders-in-same-epoch");
inline constexpr Property ensemble_vote_once = of_ensemble(vote_once, "ensemble-vote-once");
inline constexpr Property ensemble_log_matching =
    of_ensemble(log_matching, "ensemble-log-matching");
inline constexpr Property ensemble_leader_completeness =
    of_ensemble(leader_completeness, "ensemble-leader-completeness");
inline constexpr Property ensemble_quorum_backed =
    of_ensemble(quorum_backed, "ensemble-quorum-backed");
inline constexpr Property ensemble_eventual_leader =
    of_ensemble(eventual_leader, "ensemble-eventual-leader");

inline constexpr Property history_contiguous{
    .name = "history-contiguous",
    .checked_in = in_scenarios | in_zookeeper,
    .part_of = &ensemble_sound,
    .statement =
        "The zxids of each epoch count its transactions from 1, without a gap, and all servers "
        "agree on them.",
    .violated = tr_later("the history of the ensemble has a gap")};

inline constexpr Property trees_equal{.name = "trees-equal",
                                      .part_of = &ensemble_sound,
                                      .statement = "Servers with the same zxid have the same tree.",
                                      .violated = tr_later("two servers have different trees")};

inline constexpr Property replies_match_model{
    .name = "replies-match-model",
    .checked_in = in_scenarios | in_zookeeper,
    .part_of = &ensemble_sound,
    .statement =
        "Every reply equals that of the model at its zxid, and `sync` reaches all that was "
        "committed before it.",
    .violated = tr_later("a server has sent a wrong reply")};

inline constexpr Property ephemeral_iff_session{
    .name = "ephemeral-iff-session",
    .checked_in = in_scenarios | in_zookeeper,
    .part_of = &ensemble_sound,
    .statement =
        "An ephemeral znode exists exactly as long as its session is open. A closed session is "
        "never served, and an open one is never reported as expired.",
    .violated = tr_later("a znode or a client disagrees with its session"),
    .source = "ZOOKEEPER-1367"};

inline constexpr Property session_monotonic{
    .name = "session-monotonic",
    .checked_in = in_scenarios | in_zookeeper,
    .part_of = &ensemble_sound,
    .statement =
        "The zxids that a session sees never decrease, and its writes are committed in order, "
        "each at most once.",
    .violated = tr_later("a client has seen time go backwards")};

inline constexpr Property watch_before_value{
    .name = "watch-before-value",
    .checked_in = in_scenarios | in_zookeeper,
    .part_of = &ensemble_sound,
    .statement =
        "A client receives a watch event before any reply that shows the change: once, in order, "
        "and also after a reconnection.",
    .violated = tr_later("a watch event was late, lost or wrong")};

inline constexpr Property no_early_expiry{
    .name = "no-early-expiry",
    .checked_in = in_zookeeper,
    .statement =
        "A session ends only after a whole timeout without a sign of life, counted from the "
        "election of the leader at the earliest.",
    .violated = tr_later("a session has expired too early")};

inline constexpr Property sessions_kept{
    .name = "sessions-kept",
    .part_of = &ensemble_sound,
    .statement =
        "No session of a running client expires, unless a fault other than a crash has disturbed "
        "the client or the ensemble within two timeouts.",
    .violated = tr_later("the session of a healthy client has expired")};

inline constexpr Property ensemble_serves{
    .name = "ensemble-serves",
    .checked_in = in_scenarios | in_zookeeper,
    .part_of = &ensemble_sound,
    .statement =
        "After the faults, every client can write. Sessions with pings live on, and all others "
        "expire.",
    .violated = tr_later("the ensemble does not serve a client"),
    .source = "ZOOKEEPER-710"};

inline constexpr Property lock_exclusion{
    .name = "lock-exclusion",
    .checked_in = in_scenarios | in_zookeeper,
    .needs = Need::locks,
    .statement =
        "A lock has one holder in the tree, and its resource accepts no write of a holder after "
        "one of its successor.",
    .violated = tr_later("two clients have used the lock at the same time")};

inline constexpr Property no_herd{
    .name = "no-herd",
    .needs = Need::locks,
    .statement = "The deletion of a lock's znode wakes at most one waiter.",
    .violated = tr_later("the release of a lock has woken several clients")};

inline constexpr Property copies_current{
    .name = "copies-current",
    .needs = Need::watchers,
    .statement = "At the end, each running `watch` load has the value of its znode.",
    .violated = tr_later("a client keeps an outdated value")};

inline constexpr const Property* zookeeper_list[]{&ensemble_sound,
                                                  &ensemble_election_safety,
                                                  &ensemble_never_two_leaders_in_same_epoch,
                                                  &ensemble_vote_once,
                                                  &ensemble_log_matching,
                                                  &ensemble_leader_completeness,
                                                  &ensemble_quorum_backed,
                                                  &ensemble_eventual_leader,
                                                  &history_contiguous,
                                                  &trees_equal,
                                                  &replies_match_model,
                                                  &ephemeral_iff_session,
                                                  &session_monotonic,
                                                  &watch_before_value,
                                                  &no_early_expiry,
                                                  &sessions_kept,
                                                  &ensemble_serves,
                                                  &lock_exclusion,
                                                  &no_herd,
                                                  &copies_current};

}  // namespace property

inline constexpr PropertySubject zookeeper_subject{
    .title = "ZooKeeper",
    .introduction =
        "The ensemble, and the recipes of its clients. Replies are compared with an independent "
        "model of the tree.",
    .properties = property::zookeeper_list};

namespace property {

inline constexpr Property controller_fencing{
    .name = "controller-fencing",
    .checked_in = in_scenarios | in_zookeeper,
    .part_of = &quorum_sound,
    .needs = Need::zookeeper_mode,
    .statement = "A broker obeys no controller after it has obeyed a later one.",
    .violated = tr_later("a broker has obeyed an old controller"),
    .source = "KAFKA-6082"};

inline constexpr Property partition_epoch_cas{
    .name = "partition-epoch-cas",
    .part_of = &quorum_sound,
    .needs = Need::zookeeper_mode,
    .statement = "Every change of a partition's state names the version that it replaces.",
    .violated = tr_later("the state of a partition was overwritten blindly")};

inline constexpr Property leader_epoch_monotonic{
    .name = "leader-epoch-monotonic",
    .part_of = &quorum_sound,
    .needs = Need::zookeeper_mode,
    .statement =
        "The leader epoch of a partition never decreases, and a new leader has a higher one.",
    .violated = tr_later("the leader epoch of a partition has not advanced")};

inline constexpr Property producer_ids_disjoint{
    .name = "producer-ids-disjoint",
    .part_of = &quorum_sound,
    .needs = Need::zookeeper_mode,
    .statement = "Each block of producer ids begins after the previous one.",
    .violated = tr_later("producer ids were handed out twice")};

inline constexpr const Property* zookeeper_mode_list[]{
    &controller_fencing, &partition_epoch_cas, &leader_epoch_monotonic, &producer_ids_disjoint};

}  // namespace property

inline constexpr PropertySubject zookeeper_mode_subject{
    .title = "Kafka in ZooKeeper mode",
    .introduction =
        "The controller that a znode elects. In this mode, `quorum-sound` also demands all of "
        "`ensemble-sound`.",
    .properties = property::zookeeper_mode_list};

}  // namespace glasslog::sim
