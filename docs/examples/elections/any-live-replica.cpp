// A rule for the leader of a partition: any live replica may lead. Try it with
// `glasslog sim lab FILE`, and then change it. `glasslog sim lab --header` explains all types.

#include "sim/lab/experiment.hpp"

using namespace glasslog::sim::lab;

// The controller asks this when the partition has no leader. Return an id, or `nobody` to wait.
// A replica has id, is_alive, is_in_sync, is_eligible, log_end, last_epoch and high_watermark.
// The election also has last_leader, epoch, min_in_sync and kafka_choice.
int my_rule(const Election& election) {
    for (const Replica& replica : election.replicas) {
        if (replica.is_alive) return replica.id;
    }
    return nobody;
}

// A property is checked after every step. The laboratory itself checks that each leader has all
// committed records, and that a cluster without faults has a leader.
bool a_new_leader_has_a_new_epoch(const Cluster& before, const Cluster& after) {
    if (after.leader == nobody || after.leader == before.leader) return true;
    return after.epoch > before.epoch;
}

const Experiment my_experiment{
    .choose_leader = my_rule,
    .properties = {{"new-leader-new-epoch", a_new_leader_has_a_new_epoch}},
};
