#pragma once

// ZooKeeperChecks: all checks of a scenario with an ensemble: those of Raft on its log, and the
// TreeChecks. They run only if the scenario names one of them, since they cost a pass over the tree
// for each transaction.

#include "sim/checkers/checker.hpp"
#include "sim/checkers/expectations.hpp"
#include "sim/checkers/raft_checks.hpp"
#include "sim/checkers/zookeeper/tree_checks.hpp"
#include "sim/cluster/scenario_cluster.hpp"

#include <string>
#include <vector>

namespace glasslog::sim {

// True if the scenario names one of the checks.
bool wants_zookeeper_checks(const Scenario& scenario, const Expectations& expectations);

class ZooKeeperChecks final : public Checker {
public:
    ZooKeeperChecks(const Scenario& scenario,
                    ScenarioCluster& cluster,
                    History& history,
                    const EnsembleHistory& sessions,
                    Expectations& expectations);

    void see(NodeId node, const trace::AnyKind& kind) override;

    // True when all servers follow one leader, and every reader has the newest value.
    bool has_settled() { return raft_.has_common_leader() && !trees_.stale_copy(); }

    void conclude() override;

    bool watches_ensemble() const override { return true; }

private:
    void report(const Property& property, const Evidence& evidence);
    void report_raft(const Property& property, const Evidence& evidence);

    const Scenario& scenario_;
    ScenarioCluster& cluster_;
    History& history_;
    Expectations& expectations_;
    Reporter report_;
    RaftChecks raft_;
    TreeChecks trees_;
};

}  // namespace glasslog::sim
