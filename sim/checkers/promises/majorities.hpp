#pragma once

// Majorities: whether a quorum has relied on a voter that may have forgotten its vote or its log.
//
// Raft is safe because any two majorities share a voter that remembers (Raft thesis, 3.4 and
// 3.6.1). A forgetful voter does no harm while the others form each majority of an election without
// it. So it can explain a violation only after one of these:
// - It has led. Its voters repeat their votes for an id that stands twice in one epoch.
// - A leader has needed its vote.
// - A leader has committed although this voter had voted in a later epoch.

#include "core/base/ids.hpp"
#include "core/trace/kinds.hpp"
#include "sim/checkers/promises/voter_memory.hpp"

#include <map>
#include <set>
#include <utility>

namespace glasslog::sim {

class Majorities {
public:
    explicit Majorities(const VoterMemory& memory) : memory_(memory) {}

    // Receives each event before `memory` does. The ids differ if the machine is a copy.
    void see(NodeId machine, NodeId id, const trace::AnyKind& kind);

    // True if the quorum has relied on a node that is still forgetful.
    bool are_in_doubt() const;

    // True if the node that has cast the latest vote may have forgotten an earlier one.
    bool is_last_vote_in_doubt() const { return memory_.is_forgetful(last_voter_); }

private:
    struct Election {
        std::set<NodeId> sound;
        std::set<NodeId> forgetful;
    };

    void see_vote(NodeId voter, LeaderEpoch epoch, NodeId candidate);
    void see_winner(NodeId leader, LeaderEpoch epoch);
    void see_commit(LeaderEpoch epoch);

    const VoterMemory& memory_;
    std::map<std::pair<LeaderEpoch, NodeId>, Election> elections_;  // by epoch and candidate
    std::map<NodeId, LeaderEpoch> voted_epochs_;                    // the highest, by id
    std::map<NodeId, LeaderEpoch> led_epochs_;                      // for the machines that lead
    std::set<NodeId> relied_on_;
    NodeId last_voter_ = no_node;
};

}  // namespace glasslog::sim
