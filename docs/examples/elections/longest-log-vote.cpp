// A rule for Raft's votes: a voter accepts a log that is at least as long as its own. Try it with
// `glasslog sim lab FILE`, and then change it. `glasslog sim lab --header` explains all types.

#include "sim/lab/experiment.hpp"

using namespace glasslog::sim::lab;

// A voter asks this when it is free to vote. Candidate and voter have id, log_end and last_epoch,
// and the voter also has high_watermark. The vote also has epoch, is_pre_vote and raft_answer.
bool my_rule(const Vote& vote) {
    return vote.candidate.log_end >= vote.voter.log_end;
}

// A property is checked after every step. The laboratory itself checks that each leader has all
// committed records, and that any majority of the voters can elect a leader.
bool a_new_leader_has_a_new_epoch(const Cluster& before, const Cluster& after) {
    if (after.leader == nobody || after.leader == before.leader) return true;
    return after.epoch > before.epoch;
}

const Experiment my_experiment{
    .grant_vote = my_rule,
    .properties = {{"new-leader-new-epoch", a_new_leader_has_a_new_epoch}},
};
