#pragma once

// VoteJudge: a rule that takes the place of Raft's election restriction. The election laboratory
// (sim/lab) uses it to try the rules of its users on the real machine.

#include "core/raft/machine/state.hpp"

namespace glasslog::raft {

class VoteJudge {
public:
    virtual ~VoteJudge() = default;

    // A voter calls this when it is free to grant the vote or pre-vote. `is_up_to_date` is what
    // Raft answers.
    virtual bool grants(const VoteRequest& request,
                        const State& voter,
                        bool is_up_to_date,
                        Instant now) = 0;
};

}  // namespace glasslog::raft
