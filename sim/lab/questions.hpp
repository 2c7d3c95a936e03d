#pragma once

// Translates between the machines and a rule, in the laboratory and in a scenario.

#include "core/metadata/controller/choose_leader.hpp"
#include "core/raft/machine/state.hpp"
#include "sim/lab/experiment.hpp"

#include <optional>
#include <string>

namespace glasslog::sim::lab {

// Returns the rack of the node with this number, which counts from 1.
int rack_of(const Experiment& experiment, int node);

// The ids and the racks are left to the caller.
Vote vote_of(const raft::VoteRequest& request, const raft::State& voter, bool is_up_to_date);

// Returns what the controller knows of a replica. `log` adds the rest, if the replica is alive.
Replica replica_in(const metadata::Ballot& ballot, NodeId node, const Replica& log);

// Returns the election of this winner, or that of nobody if it is not alive.
metadata::Election election_of(const metadata::Ballot& ballot,
                               const metadata::Election& own,
                               NodeId winner);

// Says why the answer is neither a live replica nor `nobody`. `name` is what the id stands for.
std::optional<std::string> flaw_of_choice(const Election& election,
                                          int id,
                                          const std::string& name);

}  // namespace glasslog::sim::lab
