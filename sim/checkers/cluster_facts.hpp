#pragma once

// ClusterFacts: reads the BrokerFacts from the running servers of a scenario.

#include "sim/cluster/scenario_cluster.hpp"
#include "sim/history/broker_facts.hpp"

#include <string>

namespace glasslog::sim {

class ClusterFacts final : public BrokerFacts {
public:
    explicit ClusterFacts(ScenarioCluster& cluster) : cluster_(cluster) {}

    bool has_former_topic(NodeId broker, const std::string& topic) override;
    GroupLimits group_limits(NodeId broker, const std::string& group) override;
    QueueRules queue_rules(NodeId broker, const std::string& group) override;
    bool verifies_transactions() override;

private:
    metadata::ImagePtr image_of(NodeId broker);

    ScenarioCluster& cluster_;
};

}  // namespace glasslog::sim
