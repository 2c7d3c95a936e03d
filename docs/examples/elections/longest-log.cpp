// Among the live replicas, the longest log wins.

#include "sim/lab/experiment.hpp"

using namespace glasslog::sim::lab;

int longest_log(const Election& election) {
    const Replica* best = nullptr;
    for (const Replica& replica : election.replicas) {
        if (replica.is_alive && (best == nullptr || replica.log_end > best->log_end))
            best = &replica;
    }
    return best == nullptr ? nobody : best->id;
}

const Experiment my_experiment{.choose_leader = longest_log};
