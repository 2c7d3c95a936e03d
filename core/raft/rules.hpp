#pragma once

// Known mistakes of Raft implementations, which a simulation can plant. The first enumerator is
// always the correct protocol. docs/reference/mistakes.md lists the property that each mistake
// breaks.

#include <cstdint>

namespace glasslog::raft {

// Which records a leader considers committed.
enum class CommitRule : std::uint8_t {
    own_epoch,            // those on a majority, after its own first record is on a majority
    any_epoch,            // raft-figure-8: all records that are on a majority
    reaches_epoch_start,  // kraft-hw-off-by-one: without waiting for its own first record
};

enum class VoteRule : std::uint8_t {
    persist_before_reply,
    reply_at_once,  // vote-not-persisted
};

enum class VoteLogRule : std::uint8_t {
    up_to_date_only,
    any_log,  // no-log-check-in-vote
};

// Which fetch responses a follower accepts.
enum class FetchAnswerRule : std::uint8_t {
    expected_only,  // only the response to its last request
    cut_to_answer,  // stale-append-truncates: any; truncates the log where it begins
};

// Which fetch responses advance a follower's high watermark.
enum class FollowerCommitRule : std::uint8_t {
    verified_prefix,
    any_answer,  // commit-past-verified: also those with a diverging epoch
};

// How a leader checks that a follower's log is a prefix of its own log.
enum class PrefixRule : std::uint8_t {
    epoch_and_offset,
    offset_only,  // no-prev-check
};

enum class ReconfigureRule : std::uint8_t {
    after_commit_in_own_epoch,
    at_once,  // single-server-change-no-noop
};

enum class PreVoteRule : std::uint8_t {
    asks_first,
    none,  // disruptive-rejoin
};

enum class CheckQuorumRule : std::uint8_t {
    resigns_when_alone,
    none,  // leader-without-checkquorum
};

enum class ReadRule : std::uint8_t {
    after_commit,
    from_memory,  // stale-leader-read
};

enum class RestartRule : std::uint8_t {
    resigned,
    leader_again,  // kraft-rejoin-same-epoch
};

enum class FlushRule : std::uint8_t {
    before_acknowledging,
    never,  // kraft-no-flush
};

// What a voter does that has lost synced records.
enum class LossRule : std::uint8_t {
    remembers,
    forgets,  // damaged-voter-votes: it goes on as if it had never had them
};

// What a voter does that starts with an empty directory.
enum class EmptyRule : std::uint8_t {
    asks_others,
    takes_itself_for_new,  // empty-voter-votes
};

class VoteJudge;

struct Rules {
    CommitRule commit = CommitRule::own_epoch;
    VoteRule vote = VoteRule::persist_before_reply;
    VoteLogRule vote_log = VoteLogRule::up_to_date_only;
    FetchAnswerRule fetch_answer = FetchAnswerRule::expected_only;
    FollowerCommitRule follower_commit = FollowerCommitRule::verified_prefix;
    PrefixRule prefix = PrefixRule::epoch_and_offset;
    ReconfigureRule reconfigure = ReconfigureRule::after_commit_in_own_epoch;
    PreVoteRule pre_vote = PreVoteRule::asks_first;
    CheckQuorumRule check_quorum = CheckQuorumRule::resigns_when_alone;
    ReadRule read = ReadRule::after_commit;
    RestartRule restart = RestartRule::resigned;
    FlushRule flush = FlushRule::before_acknowledging;
    LossRule loss = LossRule::remembers;
    EmptyRule empty = EmptyRule::asks_others;
    VoteJudge* judge = nullptr;  // If it is set, it replaces `vote_log`.
};

}  // namespace glasslog::raft
