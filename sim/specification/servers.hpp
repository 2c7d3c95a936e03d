#pragma once

// What one server owes by itself: responses that say what it has decided, and derived state that
// agrees with its source.

#include "sim/specification/property.hpp"

namespace glasslog::sim {

namespace property {

inline constexpr Property responses_sound{
    .name = "responses-sound",
    .needs = Need::brokers,
    .statement =
        "Each response of a broker or controller was true at some time between the arrival of "
        "its request and its departure."};

inline constexpr Property responses_well_formed{
    .name = "responses-well-formed",
    .part_of = &responses_sound,
    .statement =
        "Responses leave a connection in the order of the requests, at most one for each and "
        "none for `acks=0`. Each is valid in the version of its request, and answers each "
        "requested partition, topic or group once. A decoy is refused.",
    .violated = tr_later("a response does not fit its request")};

inline constexpr Property responses_timely{
    .name = "responses-timely",
    .part_of = &responses_sound,
    .statement =
        "A server that no fault or quota slows down responds within about a second once a request "
        "has nothing to wait for: its records are there or committed, its time is over, or the "
        "server has lost its role.",
    .violated = tr_later("a server has left a request without a response")};

inline constexpr Property errors_legal{
    .name = "errors-legal",
    .part_of = &responses_sound,
    .statement = "A response has only error codes that clients expect from its API and version.",
    .violated = tr_later("a response has an error that clients do not expect")};

inline constexpr Property produce_matches_log{
    .name = "produce-matches-log",
    .part_of = &responses_sound,
    .statement =
        "A Produce succeeds only on the leader, when its `acks` are satisfied, with the offset "
        "and the time that its batch has in the log. A refusal has a reason, and appends nothing.",
    .violated = tr_later("the response to a producer contradicts the log")};

inline constexpr Property fetch_matches_log{
    .name = "fetch-matches-log",
    .part_of = &responses_sound,
    .statement =
        "A Fetch returns the next batches of the log that its sender may read, with the offsets, "
        "aborted transactions and diverging epoch of the replica. A session omits no news.",
    .violated = tr_later("a fetch has returned something else than the log has"),
    .source = "KIP-74, KIP-98, KIP-227, KIP-595"};

inline constexpr Property offsets_match_log{
    .name = "offsets-match-log",
    .part_of = &responses_sound,
    .statement =
        "The start and end of a log, the end of a leader epoch and the offset of a time follow "
        "from the batches of the log.",
    .violated = tr_later("a broker has named a wrong offset"),
    .source = "KIP-107, KIP-207, KIP-279, KIP-734"};

inline constexpr Property metadata_matches_image{
    .name = "metadata-matches-image",
    .part_of = &responses_sound,
    .statement =
        "Metadata, FindCoordinator and the leader hints of a broker show the leaders, replicas "
        "and addresses that it knows.",
    .violated = tr_later("a broker has misdirected a client"),
    .source = "KIP-951"};

inline constexpr Property controller_answers_committed{
    .name = "controller-answers-committed",
    .part_of = &responses_sound,
    .needs = Need::controllers,
    .statement =
        "What a controller confirms to a broker or an operator is in its committed metadata, and "
        "a vote that it grants is in its file `quorum-state`.",
    .violated = tr_later("a controller has confirmed what it has not stored")};

inline constexpr Property group_answers_committed{
    .name = "group-answers-committed",
    .part_of = &responses_sound,
    .statement =
        "The offsets, epochs and assignments that a group coordinator confirms are committed in "
        "its partition, and it fences exactly the members that are out of date.",
    .violated = tr_later("the response to a member contradicts its group"),
    .source = "KIP-447, KIP-848"};

inline constexpr Property transaction_answers_committed{
    .name = "transaction-answers-committed",
    .part_of = &responses_sound,
    .statement =
        "The epochs, partitions, decisions and markers that a broker confirms are committed, it "
        "fences only a replaced producer, and it gives out no producer id twice.",
    .violated = tr_later("the response to a producer contradicts its transaction"),
    .source = "KIP-98, KIP-890"};

inline constexpr Property share_answers_stored{
    .name = "share-answers-stored",
    .part_of = &responses_sound,
    .needs = Need::queues,
    .statement =
        "A member of a share group acquires only committed records that the response has. An "
        "acceptance is confirmed after it is stored, and a share coordinator returns what is "
        "committed.",
    .violated = tr_later("the response to a worker contradicts its queue"),
    .source = "KIP-932"};

inline constexpr Property derived_state_sound{
    .name = "derived-state-sound",
    .statement = "What a server derives from a log or a snapshot agrees with that source."};

inline constexpr Property recovery_matches_files{
    .name = "recovery-matches-files",
    .part_of = &derived_state_sound,
    .needs = Need::brokers,
    .statement =
        "After each recovery and truncation, and at the end, the producers, open and aborted "
        "transactions, "
        "leader epochs, segments and indexes of a replica are those of its batches. Its log "
        "start and high watermark are no lower than their checkpoints, and no higher than ever.",
    .violated = tr_later("a replica has a wrong picture of its own log"),
    .source = "KIP-98, KIP-101"};

inline constexpr Property coordinator_matches_log{
    .name = "coordinator-matches-log",
    .part_of = &derived_state_sound,
    .needs = Need::brokers,
    .statement =
        "After loading and while it works, a group, transaction or share coordinator has the "
        "state that its partition describes. So its successor continues where it has stopped.",
    .violated = tr_later("a coordinator differs from its log")};

inline constexpr Property snapshot_restores_state{
    .name = "snapshot-restores-state",
    .part_of = &derived_state_sound,
    .statement =
        "A snapshot of the metadata or of ZooKeeper's tree restores the state that the replay of "
        "the log has led to.",
    .violated = tr_later("a snapshot has lost a part of the state"),
    .source = "KIP-630"};

inline constexpr Property copies_match_log{
    .name = "copies-match-log",
    .part_of = &derived_state_sound,
    .needs = Need::tiers,
    .statement =
        "A replica relies only on remote segments that `__remote_log_metadata` lists as copied, "
        "and that have the leader epochs of its own batches.",
    .violated = tr_later("a replica relies on a wrong segment in the store"),
    .source = "KIP-405"};

inline constexpr Property timeouts_respected{
    .name = "timeouts-respected",
    .needs = Need::brokers,
    .statement =
        "A leader keeps a follower in the ISR for `replica.lag.time.max.ms` after it has caught "
        "up. A controller fences a running broker only after a whole session without a heartbeat.",
    .violated = tr_later("a server has given up on another too early"),
    .source = "KIP-631, KAFKA-4485"};

inline constexpr Property candidates_current{
    .name = "candidates-current",
    .needs = Need::brokers,
    .statement =
        "A fenced, stopping or restarted broker, or one whose directory has failed, does not go on "
        "leading, and stays in an ISR only as its "
        "last member. A partition that can commit records has no eligible leader replicas.",
    .violated = tr_later("the controller trusts a replica that may lack records"),
    .source = "KIP-380, KIP-631, KIP-966"};

inline constexpr Property work_scheduled{
    .name = "work-scheduled",
    .needs = Need::brokers,
    .statement =
        "After each step, a server has committed, admitted to the ISR and elected all that it can. "
        "A timer runs for each request, follower and member that it waits for.",
    .violated = tr_later("a server has forgotten what it had to do next")};

inline constexpr const Property* server_list[]{&responses_sound,
                                               &responses_well_formed,
                                               &responses_timely,
                                               &errors_legal,
                                               &produce_matches_log,
                                               &fetch_matches_log,
                                               &offsets_match_log,
                                               &metadata_matches_image,
                                               &controller_answers_committed,
                                               &group_answers_committed,
                                               &transaction_answers_committed,
                                               &share_answers_stored,
                                               &derived_state_sound,
                                               &recovery_matches_files,
                                               &coordinator_matches_log,
                                               &snapshot_restores_state,
                                               &copies_match_log,
                                               &timeouts_respected,
                                               &candidates_current,
                                               &work_scheduled};

}  // namespace property

inline constexpr PropertySubject server_subject{
    .title = "Responses and derived state",
    .introduction =
        "These properties compare a server with its own logs, so they hold under all settings "
        "and faults. They find a mistake when it is made, "
        "even if no client is harmed by it.",
    .properties = property::server_list};

}  // namespace glasslog::sim
