#pragma once

// ServerChecks: checks the properties of sim/specification/servers.hpp, and lists the chores of
// brokers and controllers. It gives each of their processes a ServerWatch, and keeps what they must
// remember together.

#include "sim/checkers/checker.hpp"
#include "sim/cluster/scenario_cluster.hpp"

#include <map>
#include <memory>
#include <vector>

namespace glasslog::sim {

class AccessChecks;

namespace servers {
struct ClusterPast;
struct ServerView;
}  // namespace servers

class ServerChecks final : public Checker {
public:
    // No server may have started yet. `access` is null in a scenario without security.
    ServerChecks(ScenarioCluster& cluster, Reporter report, const AccessChecks* access = nullptr);
    ~ServerChecks() override;

    // Returns the observer for a new process. The cluster calls this, and tests that wrap it.
    std::unique_ptr<ServerObserver> watch(NodeId node, BrokerProgram& program);

    void list_chores(std::vector<Chore>& into) override;

private:
    ScenarioCluster& cluster_;
    Reporter report_;
    const AccessChecks* access_;
    std::unique_ptr<servers::ClusterPast> past_;

    // Each view exists until the next process of its node starts.
    std::map<NodeId, const servers::ServerView*> views_;
};

}  // namespace glasslog::sim
