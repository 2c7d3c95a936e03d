#pragma once

// Judges whether a machine has done or scheduled all that its state calls for. A forgotten step
// stalls a cluster only if nothing else happens for a whole timeout. In a short and busy run,
// the next request or fault makes up for it, so only the state shows it.

#include "sim/checkers/servers/replica_mirror.hpp"

namespace glasslog::raft {
struct State;
}

namespace glasslog::metadata {
struct Image;
}

namespace glasslog::coordinator {
struct Group;
}

namespace glasslog::sim::servers {

// These two take the state of a leader, between two of its steps.
Complaint judge_duties(const replication::State& leader);
Complaint judge_duties(const raft::State& leader);

// Judges the elections of the decision that has led from one committed image to the next.
Complaint judge_duties(const metadata::Image& before, const metadata::Image& after);

Complaint judge_duties(const coordinator::Group& group);

}  // namespace glasslog::sim::servers
