#pragma once

// ClusterFacts: reads the BrokerFacts from the running servers of a scenario.

#include "sim/cluster/scenario_cluster.hpp"
#include "sim/history/broker_facts.hpp"

#include <functional>
#include <string>
#include <utility>

namespace glasslog::sim {

class ClusterFacts final : public BrokerFacts {
public:
    // Returns the latest metadata that any node has had, or nullptr. The servers that are running
    // may all have older metadata.
    using LatestImage = std::function<metadata::ImagePtr()>;

    ClusterFacts(ScenarioCluster& cluster, LatestImage latest_image)
        : cluster_(cluster), latest_image_(std::move(latest_image)) {}

    bool has_former_topic(NodeId broker, const std::string& topic) override;
    GroupLimits group_limits(NodeId broker, const std::string& group) override;
    QueueRules queue_rules(NodeId broker, const std::string& group) override;
    bool verifies_transactions(NodeId broker) override;

private:
    metadata::ImagePtr image_of(NodeId broker);

    ScenarioCluster& cluster_;
    LatestImage latest_image_;
};

}  // namespace glasslog::sim
