// Raft's idea in a partition: wait for a majority, and take the newest log among them.

#include "sim/lab/experiment.hpp"

using namespace glasslog::sim::lab;

bool is_newer(const Replica& a, const Replica& b) {
    return a.last_epoch != b.last_epoch ? a.last_epoch > b.last_epoch : a.log_end > b.log_end;
}

int newest_of_a_majority(const Election& election) {
    const Replica* best = nullptr;
    int alive_count = 0;
    for (const Replica& replica : election.replicas) {
        if (!replica.is_alive) continue;
        ++alive_count;
        if (best == nullptr || is_newer(replica, *best)) best = &replica;
    }
    return 2 * alive_count > election.replicas.size() ? best->id : nobody;
}

const Experiment my_experiment{.choose_leader = newest_of_a_majority};
