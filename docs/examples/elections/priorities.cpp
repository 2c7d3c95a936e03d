// A rule with a clock, a memory and racks: a voter prefers the candidates in rack 1. It refuses all
// others for three seconds, so that they lead only if no preferred candidate can.

#include "sim/lab/experiment.hpp"

using namespace glasslog::sim::lab;

bool prefers_first_rack(const Vote& vote, RuleState& state) {
    auto& epoch = state.memory[0];
    auto& first_asked_ms = state.memory[1];
    if (epoch != vote.epoch) {
        epoch = vote.epoch;
        first_asked_ms = state.now_ms;
    }
    const bool has_waited = state.now_ms - first_asked_ms >= 3000;
    return vote.raft_answer && (vote.candidate.rack == 1 || has_waited);
}

const Experiment my_experiment{.grant_vote = prefers_first_rack, .racks = {1, 2, 2}};
