#pragma once

// Patience: how long each part of a cluster may take to settle once all faults are healed. Each
// limit is the sum of the timeouts that can expire one after the other, so it follows the settings
// of the scenario.

#include "core/base/time.hpp"
#include "sim/cluster/scenario_cluster.hpp"
#include "sim/history/broker_facts.hpp"
#include "sim/language/scenario.hpp"

namespace glasslog::sim {

struct Patience {
    Duration election;      // until the voters have replaced their leader
    Duration servers;       // until they have a leader, the same metadata, and replicas in sync
    Duration requests;      // until a client has the response to each request, or has given it up
    Duration transactions;  // until each one has ended
    Duration readers;       // until a consumer has found its leader, and fetched from it
    Duration groups;        // until each one has expelled its dead members, and rebalanced
    Duration changes;       // until the operator's steps are complete
};

// declared: the scenario with its first settings, which a timer may still be running with.
Patience patience_for(const Scenario& declared, ScenarioCluster& cluster, BrokerFacts& brokers);

}  // namespace glasslog::sim
