// Only an in-sync replica may lead.

#include "sim/lab/experiment.hpp"

using namespace glasslog::sim::lab;

int in_sync_only(const Election& election) {
    for (const Replica& replica : election.replicas) {
        if (replica.is_alive && replica.is_in_sync) return replica.id;
    }
    return nobody;
}

const Experiment my_experiment{.choose_leader = in_sync_only};
