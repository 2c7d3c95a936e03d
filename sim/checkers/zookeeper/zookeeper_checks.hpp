#pragma once

// ZooKeeperChecks: all checks of a scenario with an ensemble: those of Raft on its log, and the
// TreeChecks. They run only if the scenario names one of them, since they cost a pass over the tree
// for each transaction.

#include "sim/checkers/expectations.hpp"
#include "sim/checkers/raft_checks.hpp"
#include "sim/checkers/zookeeper/tree_checks.hpp"
#include "sim/cluster/scenario_cluster.hpp"

#include <string>
#include <vector>

namespace glasslog::sim {

// The names of all checks and of their groups, except those that a metadata quorum has, too.
const std::vector<std::string>& zookeeper_promises();

// True if the scenario names one of the checks.
bool wants_zookeeper_checks(const Scenario& scenario, const Expectations& expectations);

class ZooKeeperChecks {
public:
    ZooKeeperChecks(const Scenario& scenario,
                    ScenarioCluster& cluster,
                    History& history,
                    const EnsembleHistory& sessions,
                    Expectations& expectations);

    // Cheap; may be called from observers.
    void see(NodeId node, const trace::AnyKind& kind);

    // True when all servers follow one leader, and every reader has the newest value.
    bool has_settled() { return raft_.has_common_leader() && !trees_.stale_copy(); }

    // Called at the end, when all nodes are idle.
    void conclude();

private:
    bool is_wanted(const std::string& promise) const;
    void report(const std::string& promise, const std::string& text);

    const Scenario& scenario_;
    ScenarioCluster& cluster_;
    History& history_;
    Expectations& expectations_;
    RaftChecks raft_;
    TreeChecks trees_;
};

}  // namespace glasslog::sim
