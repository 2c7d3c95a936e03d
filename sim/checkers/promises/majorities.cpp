#include "sim/checkers/promises/majorities.hpp"

#include <algorithm>

namespace glasslog::sim {

void Majorities::see(NodeId machine, NodeId id, const trace::AnyKind& kind) {
    std::erase_if(relied_on_, [this](NodeId one) { return !memory_.is_forgetful(one); });
    kind.match(
        [&](const trace::kinds::QuorumVoteAnswered& e) {
            if (e.is_granted && !e.is_pre_vote) see_vote(id, e.epoch, e.candidate);
        },
        [&](const trace::kinds::QuorumRoleChanged& e) {
            led_epochs_.erase(machine);
            if (e.role != trace::QuorumRole::leader) return;
            led_epochs_[machine] = e.epoch;
            see_vote(id, e.epoch, id);
            see_winner(id, e.epoch);
        },
        [&](const trace::kinds::QuorumCommitted&) {
            if (led_epochs_.contains(machine)) see_commit(led_epochs_.at(machine));
        });
}

void Majorities::see_vote(NodeId voter, LeaderEpoch epoch, NodeId candidate) {
    Election& election = elections_[{epoch, candidate}];
    (memory_.is_forgetful(voter) ? election.forgetful : election.sound).insert(voter);
    LeaderEpoch& highest = voted_epochs_.try_emplace(voter, epoch).first->second;
    highest = std::max(highest, epoch);
    last_voter_ = voter;
}

void Majorities::see_winner(NodeId leader, LeaderEpoch epoch) {
    const Election election = std::move(elections_.extract({epoch, leader}).mapped());
    if (election.forgetful.contains(leader) || !memory_.is_majority(election.sound))
        relied_on_.insert(election.forgetful.begin(), election.forgetful.end());
}

void Majorities::see_commit(LeaderEpoch epoch) {
    for (const auto& [voter, voted] : voted_epochs_) {
        if (voted > epoch && memory_.is_forgetful(voter)) relied_on_.insert(voter);
    }
}

bool Majorities::are_in_doubt() const {
    return std::ranges::any_of(relied_on_,
                               [this](NodeId one) { return memory_.is_forgetful(one); });
}

}  // namespace glasslog::sim
