#pragma once

// The state of a Raft machine (raft.hpp), as plain values that checkers and the GUI can read.

#include "core/raft/machine/inquiry.hpp"
#include "core/raft/messages.hpp"
#include "core/raft/options.hpp"
#include "core/raft/voter_changes.hpp"
#include "core/trace/kinds/quorum.hpp"

#include <cstdint>
#include <string_view>
#include <variant>

namespace glasslog::raft {

enum class Role : std::uint8_t { unattached, prospective, candidate, follower, leader, resigned };

// The votes and pre-votes received since the election or pre-vote began.
struct Election {
    std::vector<NodeId> granted;  // this node first
    std::vector<NodeId> rejected;
    std::uint32_t retries = 0;  // lost elections since the last known leader
};

// The leader's view of another replica.
struct Progress {
    ReplicaKey key;
    Offset end = no_offset;  // records below are durable there; no_offset: no fetch yet
    Instant last_fetch;
    Instant last_caught_up;
    bool has_fetched = false;  // it has fetched since quorum_deadline was last renewed
    bool has_caught_up = false;
    bool has_acknowledged = false;  // it has answered BeginQuorumEpoch
    Instant begin_due;              // when BeginQuorumEpoch is sent next
};

struct ParkedFetch {
    RequestToken token;
    ReplicaKey replica;
    Offset offset;
    Offset high_watermark;
    Instant deadline;
};

// A read that is answered when the record at `barrier` is committed.
struct ParkedRead {
    RequestToken token;
    Offset barrier;
    Instant deadline;
};

enum class ChangeStep : std::uint8_t { probing, committing };

// The voter change in progress; there is at most one.
struct VoterChange {
    std::optional<RequestToken> token;  // none: the reply has been sent
    ChangeStep step = ChangeStep::committing;
    VoterSet target;
    Voter added;  // while probing
    bool answers_when_committed = true;
    std::optional<std::int16_t> kraft_version;  // set if the change raises it
    Offset offset = no_offset;                  // where the log has the Voters record
    Instant deadline;
};

struct Leading {
    Offset epoch_start;  // the offset of the LeaderChange record
    // The LeaderChange record is committed. Until then, fetch responses have no high watermark.
    bool has_committed = false;
    std::vector<Progress> voters;  // without this node, sorted by id
    std::vector<Progress> observers;
    std::vector<ParkedFetch> fetches;
    std::vector<ParkedRead> reads;
    std::optional<VoterChange> change;
    std::vector<Voter> reported_voters;  // static quorum: received in UpdateRaftVoter
    Instant quorum_deadline;             // resigns then, unless a majority has fetched
};

// The snapshot that is being fetched from the leader, and the next position to fetch.
struct SnapshotFetch {
    SnapshotId id;
    std::int64_t position = 0;
    bool is_installing = false;
};

// A request that has no response yet.
struct Outstanding {
    NodeId to;
    RequestId id;
    std::uint8_t kind = 0;  // index in Request
    LeaderEpoch epoch;      // this node's epoch when it sent the request
    Instant deadline;
};

// No request is sent to this node before `until`.
struct Backoff {
    NodeId to;
    Instant until;
};

struct State {
    ReplicaKey self;
    bool can_vote = true;  // false for a broker
    Role role = Role::unattached;
    LeaderEpoch epoch{0};
    NodeId leader = no_node;
    std::vector<Endpoint> leader_endpoints;
    ReplicaKey voted;             // the vote in this epoch; its id is no_node without one
    bool has_fetched = false;     // follower: a fetch from this leader has succeeded
    bool is_leader_gone = false;  // follower: the leader refuses connections, or has resigned
    // Since the start, the high watermark has once been as high as that in a leader's response.
    bool has_reached_leader = false;

    Offset log_start{0};
    Offset log_end{0};
    Offset synced_end{0};
    Offset fetched_end{0};              // This process has fetched the record before this offset.
    Offset high_watermark = no_offset;  // no_offset: not known yet
    log::EpochCache epochs;
    std::optional<SnapshotId> snapshot;
    std::vector<VotersAt> voter_history;  // sorted by offset; the last one applies
    std::optional<Loss> loss;             // until the log has the lost records again
    bool is_unreadable = false;           // see the event Readability
    std::optional<Inquiry> inquiry;       // until then, the node saves no epoch and has no record

    Election election;
    Leading leading;
    std::optional<SnapshotFetch> snapshot_fetch;
    std::vector<Outstanding> outstanding;  // at most one for each node
    std::vector<Backoff> backoffs;
    std::size_t next_bootstrap = 0;
    Instant role_deadline = Instant::never();     // election, fetch or backoff timeout, by role
    std::vector<NodeId> unnotified_voters;        // resigned: EndQuorumEpoch not acknowledged
    Instant voter_update_due = Instant::never();  // when to check the log's entry for this voter
    bool has_reported_itself = false;             // static quorum: this leader has our endpoints
    Instant distrust_deadline;                    // until then, requests change no epoch or leader
    std::uint64_t request_count = 0;
    std::uint64_t draw_count = 0;
    Instant next_wake_up = Instant::never();  // the last Effects::wake_at
    QuorumState saved;                        // the last Effects::save
    bool is_failed = false;                   // set by Effects::fatal; later events are ignored

    const VoterSet& voters() const { return voter_history.back().voters; }

    std::int16_t kraft_version() const { return voter_history.back().kraft_version; }

    bool is_voter() const { return voters().contains(self); }

    // A voter that may not stand for election looks for a leader as an observer does.
    bool may_stand() const { return is_voter() && !loss && !is_unreadable && !inquiry; }

    // `leader` alone proves nothing, because a node remembers it across a restart.
    bool has_live_leader() const {
        return role == Role::leader || (role == Role::follower && has_fetched && !is_leader_gone);
    }

    LeaderEpoch last_epoch() const;  // the last record's epoch; 0 for an empty log
};

// The name of the role; "voted" for an unattached node that has voted in this epoch, "observer" for
// an unattached node or follower that is not a voter.
trace::QuorumRole reported_role(const State& state);
std::string_view role_name(const State& state);

}  // namespace glasslog::raft
