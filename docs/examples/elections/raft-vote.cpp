// Raft's rule: the epoch of the last record counts first, and only then the length of the log.

#include "sim/lab/experiment.hpp"

using namespace glasslog::sim::lab;

bool is_up_to_date(const Vote& vote) {
    if (vote.candidate.last_epoch != vote.voter.last_epoch)
        return vote.candidate.last_epoch > vote.voter.last_epoch;
    return vote.candidate.log_end >= vote.voter.log_end;
}

const Experiment my_experiment{.grant_vote = is_up_to_date};
