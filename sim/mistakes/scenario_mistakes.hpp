#pragma once

// Mistakes of real systems that a scenario can plant in the simulated broker by name (`mistake
// keep-torn-tail`). The twin of a scenario plants one and must fail. They cannot be enabled in a
// real broker.

#include "core/broker/broker.hpp"
#include "sim/cluster/scenario_ensemble.hpp"

#include <string>
#include <vector>

namespace glasslog::sim {

const std::vector<std::string>& mistake_names();

// The rules with this mistake; "" for no mistake.
broker::BrokerRules rules_with(const std::string& mistake);

// The same for ZooKeeper servers and the programs of their clients.
EnsembleRules ensemble_rules_with(const std::string& mistake);

}  // namespace glasslog::sim
