#include "sim/lab/questions.hpp"

#include "core/metadata/image/node_sets.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::sim::lab {

int rack_of(const Experiment& experiment, int node) {
    const int given = node > nodes_max ? 0 : experiment.racks[node - 1];
    return given == 0 ? node : given;
}

Vote vote_of(const raft::VoteRequest& request, const raft::State& voter, bool is_up_to_date) {
    const auto number = [](Offset offset) { return std::max(static_cast<int>(offset.value()), 0); };
    return {.candidate = {.log_end = number(request.end), .last_epoch = request.last_epoch.value()},
            .voter = {.log_end = number(voter.log_end),
                      .last_epoch = voter.last_epoch().value(),
                      .high_watermark = number(voter.high_watermark)},
            .epoch = request.epoch.value() + (request.is_pre_vote ? 1 : 0),
            .is_pre_vote = request.is_pre_vote,
            .raft_answer = is_up_to_date};
}

Replica replica_in(const metadata::Ballot& ballot, NodeId node, const Replica& log) {
    const bool is_alive = metadata::contains(ballot.acceptable, node);
    Replica replica = is_alive ? log : Replica{.id = log.id, .rack = log.rack};
    replica.is_alive = is_alive;
    replica.is_leading = false;
    replica.is_in_sync = metadata::contains(ballot.isr, node);
    replica.is_eligible = metadata::contains(ballot.eligible, node);
    return replica;
}

// The controller treats a winner from outside the ISR and ELR like that of an unclean election.
metadata::Election election_of(const metadata::Ballot& ballot,
                               const metadata::Election& own,
                               NodeId winner) {
    using enum metadata::ElectedFrom;
    if (winner == own.leader) return own;
    if (!metadata::contains(ballot.acceptable, winner)) return {};
    if (metadata::contains(ballot.isr, winner)) return {winner, isr};
    return {winner, metadata::contains(ballot.eligible, winner) ? eligible : any_replica};
}

std::optional<std::string> flaw_of_choice(const Election& election,
                                          int id,
                                          const std::string& name) {
    if (id == nobody) return std::nullopt;
    if (id < 1 || id > election.replicas.size()) {
        return fmt::format(
            "the rule returns {}, but no replica has that id; return an id from 1 to {}, or "
            "`nobody`",
            id,
            election.replicas.size());
    }
    if (election.replica(id).is_alive) return std::nullopt;
    return fmt::format("the rule chooses {}, which is not alive", name);
}

}  // namespace glasslog::sim::lab
