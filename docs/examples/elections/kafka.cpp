// Kafka's rule since KIP-966: an in-sync replica, or else an eligible one. The last leader is the
// last resort, when no replica is left that is known to have all committed records.

#include "sim/lab/experiment.hpp"

using namespace glasslog::sim::lab;

int kafka_rule(const Election& election) {
    for (const Replica& replica : election.replicas) {
        if (replica.is_alive && replica.is_in_sync) return replica.id;
    }
    bool is_worth_waiting = false;
    for (const Replica& replica : election.replicas) {
        if (replica.is_alive && replica.is_eligible) return replica.id;
        if (replica.is_eligible) is_worth_waiting = true;
    }
    if (is_worth_waiting || !election.replica(election.last_leader).is_alive) return nobody;
    return election.last_leader;
}

const Experiment my_experiment{.choose_leader = kafka_rule};
