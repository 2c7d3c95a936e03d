#pragma once

// The chores of a cluster in ZooKeeper mode. The znodes are the truth: each broker must come to
// agree with them and must notice their next change, and the controller must finish what they ask.

#include "core/zookeeper/tree/tree.hpp"
#include "sim/checkers/checker.hpp"
#include "sim/cluster/scenario_cluster.hpp"

#include <vector>

namespace glasslog::sim {

// `tree` is that of the ensemble's leader.
void list_mode_chores(ScenarioCluster& cluster,
                      const zookeeper::Tree& tree,
                      std::vector<Chore>& into);

}  // namespace glasslog::sim
