// A property without a rule, so the controller keeps Kafka's: no in-sync replica has a longer log
// than the leader.

#include "sim/lab/experiment.hpp"

using namespace glasslog::sim::lab;

bool leader_is_never_behind(const Cluster& /*before*/, const Cluster& after) {
    if (after.leader == nobody) return true;
    for (const Replica& replica : after.replicas) {
        if (replica.is_in_sync && replica.log_end > after.replica(after.leader).log_end)
            return false;
    }
    return true;
}

const Experiment my_experiment{.properties = {{"leader-never-behind", leader_is_never_behind}}};
