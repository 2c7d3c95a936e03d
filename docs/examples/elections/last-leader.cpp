// An in-sync replica leads, or else the last leader when it returns. This was Kafka's rule before
// KIP-966.

#include "sim/lab/experiment.hpp"

using namespace glasslog::sim::lab;

int in_sync_or_last_leader(const Election& election) {
    for (const Replica& replica : election.replicas) {
        if (replica.is_alive && replica.is_in_sync) return replica.id;
    }
    return election.replica(election.last_leader).is_alive ? election.last_leader : nobody;
}

const Experiment my_experiment{.choose_leader = in_sync_or_last_leader};
