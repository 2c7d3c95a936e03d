#pragma once

// The state of one node of a quorum (core/raft). kind.hpp explains the declarations.

#include "core/trace/kinds/kind.hpp"

namespace glasslog::trace {

// An unattached node knows no leader. Once it has voted, it is reported as `voted`.
enum class QuorumRole : std::uint8_t {
    unattached,
    voted,
    prospective,
    candidate,
    follower,
    leader,
    resigned,
    observer
};

constexpr auto spellings(QuorumRole) {
    return std::array{tr_later("unattached"),
                      tr_later("voted"),
                      tr_later("prospective"),
                      tr_later("candidate"),
                      tr_later("follower"),
                      tr_later("leader"),
                      tr_later("resigned"),
                      tr_later("observer")};
}

}  // namespace glasslog::trace

namespace glasslog::trace::kinds {

struct QuorumRoleChanged {
    static constexpr KindFacts kind{180, "quorum_role_changed", Level::state};
    static constexpr auto about =
        "The role, the epoch or the leader has changed. `leader` is -1 if it is unknown. `voted` "
        "is the candidate that has this node's vote in this epoch, or -1.";

    Word<QuorumRole> role;
    LeaderEpoch epoch;
    NodeId leader = no_node;
    NodeId voted = no_node;

    Sentence sentence() const { return tr_later("{role} in epoch {epoch}; leader: {leader}"); }

    static void walk(auto& self, auto& w) {
        w.field("role", self.role);
        w.field("epoch", self.epoch);
        w.field("leader", self.leader);
        w.field("voted", self.voted);
    }
};

struct QuorumVoteAnswered {
    static constexpr KindFacts kind{181, "quorum_vote_answered", Level::state};
    static constexpr auto about =
        "The node has granted or refused its vote. `epoch` is that of the request.";

    NodeId candidate = no_node;
    LeaderEpoch epoch;
    bool is_pre_vote = false;
    bool is_granted = false;

    Sentence sentence() const {
        if (is_pre_vote) {
            return is_granted ? tr_later("pre-vote for {candidate} in epoch {epoch}: granted")
                              : tr_later("pre-vote for {candidate} in epoch {epoch}: refused");
        }
        return is_granted ? tr_later("vote for {candidate} in epoch {epoch}: granted")
                          : tr_later("vote for {candidate} in epoch {epoch}: refused");
    }

    static void walk(auto& self, auto& w) {
        w.field("candidate", self.candidate);
        w.field("epoch", self.epoch);
        w.field("is_pre_vote", self.is_pre_vote);
        w.field("is_granted", self.is_granted);
    }
};

struct QuorumCommitted {
    static constexpr KindFacts kind{182, "quorum_committed", Level::state};
    static constexpr auto about = "The high watermark of the replicated log on this node is `to`.";

    Offset to;

    Sentence sentence() const { return tr_later("metadata log committed below {to}"); }

    static void walk(auto& self, auto& w) { w.field("to", self.to); }
};

struct QuorumVotersChanged {
    static constexpr KindFacts kind{183, "quorum_voters_changed", Level::state};
    static constexpr auto about =
        "The set of voters has changed. `offset` is that of the VotersRecord, or -1 if the "
        "voters come from the configuration.";

    Offset offset;
    NodeList voters;

    Sentence sentence() const { return tr_later("voters: {voters}"); }

    static void walk(auto& self, auto& w) {
        w.field("offset", self.offset);
        w.field("voters", self.voters);
    }
};

struct QuorumSnapshot {
    static constexpr KindFacts kind{184, "quorum_snapshot", Level::state};
    static constexpr auto about =
        "A snapshot of everything below `end` is on disk. If it was fetched from the leader, the "
        "log starts at `end`.";

    Offset end;
    LeaderEpoch epoch;
    std::int64_t bytes = 0;
    bool is_fetched = false;

    Sentence sentence() const {
        return Sentence::plural("metadata snapshot below {end}, {bytes} byte",
                                "metadata snapshot below {end}, {bytes} bytes",
                                bytes);
    }

    static void walk(auto& self, auto& w) {
        w.field("end", self.end);
        w.field("epoch", self.epoch);
        w.field("bytes", self.bytes);
        w.field("is_fetched", self.is_fetched);
    }
};

struct QuorumKinds : KindList<QuorumRoleChanged,
                              QuorumVoteAnswered,
                              QuorumCommitted,
                              QuorumVotersChanged,
                              QuorumSnapshot> {
    static constexpr auto title = "The quorum";
    static constexpr auto about =
        "These events describe their node as a member of the metadata quorum, or of a ZooKeeper "
        "ensemble.";
};

}  // namespace glasslog::trace::kinds
