#pragma once

// ServerChecks: checks the properties of sim/specification/servers.hpp. It gives each process of a
// broker or controller a ServerWatch, and keeps what they must remember together.

#include "sim/checkers/checker.hpp"
#include "sim/cluster/scenario_cluster.hpp"

#include <memory>

namespace glasslog::sim {

namespace servers {
struct ClusterPast;
}

class ServerChecks final : public Checker {
public:
    // No server may have started yet.
    ServerChecks(ScenarioCluster& cluster, Reporter report);
    ~ServerChecks() override;

    // Returns the observer for a new process. The cluster calls this, and tests that wrap it.
    std::unique_ptr<ServerObserver> watch(NodeId node, BrokerProgram& program);

private:
    ScenarioCluster& cluster_;
    Reporter report_;
    std::unique_ptr<servers::ClusterPast> past_;
};

}  // namespace glasslog::sim
