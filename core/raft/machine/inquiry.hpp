#pragma once

// Inquiry: what a node with an empty directory has learned from the others, and whether that is
// enough to take part in the quorum. docs/explanation/raft.md, "An empty directory".
//
// The node cannot tell whether it is new, or has forgotten votes and records. But it gave each vote
// to a candidate that had saved the epoch, and each record came from a leader that had it. So the
// answers of all other voters bound what it has promised. Fewer do not: a vote may be known only to
// its candidate, and a committed record of three voters only to one of the two others.

#include "core/raft/messages.hpp"

#include <vector>

namespace glasslog::raft {

class Inquiry {
public:
    // `configured` may be empty, or outdated.
    Inquiry(ReplicaKey self, VoterSet configured);

    // The latest answer of one node. Kafka and Glasslog 1.0 send no Report: their tail has
    // unknown_end, and the id is negative if they were asked as a bootstrap server.
    struct Answer {
        View view;
        Report report;
    };

    void take(NodeId asked, const FetchResponse& response);

    // A candidate names the tail that its answer lacked.
    void take(const VoteRequest& request);

    // While it is patient, the node gives all others the time to answer, so that two emptied voters
    // of three do not found a cluster beside the third.
    bool is_patient() const { return is_patient_; }

    void end_patience() { is_patient_ = false; }

    bool is_complete() const;

    // True if a voter has a record or knows of a leader.
    bool has_found_cluster() const;

    // The voter sets that count, the newest last: those of the best log, or the configured one.
    std::vector<VoterSet> voters() const;

    // True if one of these sets has this node, with its directory.
    bool is_voter() const;

    // Looks in all sets that were reported.
    const Voter* find_voter(NodeId id) const;

    // The other voters, each once; and those of them that have not answered.
    std::vector<NodeId> others() const;
    std::vector<NodeId> awaited() const;

    // The best log of a voter.
    LogTail debt() const;

    // The highest epoch of any node, and its leader if one is known.
    View latest_view() const;

    const std::vector<Answer>& answers() const { return answers_; }

private:
    bool has_answered(NodeId id) const;
    bool has_majority(const VoterSet& voters) const;
    bool has_reached_leader() const;
    std::vector<const Answer*> answers_of_voters() const;

    ReplicaKey self_;
    VoterSet configured_;
    std::vector<Answer> answers_;  // sorted by id
    bool is_patient_ = true;
};

}  // namespace glasslog::raft
