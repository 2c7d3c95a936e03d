#pragma once

// ZooKeeperChecks: all checks of a scenario with an ensemble: those of Raft on its log, and the
// TreeChecks.

#include "sim/checkers/checker.hpp"
#include "sim/checkers/promises/clock_errors.hpp"
#include "sim/checkers/raft_checks.hpp"
#include "sim/checkers/zookeeper/tree_checks.hpp"
#include "sim/cluster/scenario_cluster.hpp"

#include <string>
#include <vector>

namespace glasslog::sim {

class ZooKeeperChecks final : public Checker {
public:
    ZooKeeperChecks(const Scenario& scenario,
                    ScenarioCluster& cluster,
                    History& history,
                    const EnsembleHistory& sessions,
                    const Reporter& report);

    void see(NodeId node, const trace::AnyKind& kind) override;

    // True when all servers follow one leader, and every reader has the newest value.
    bool has_settled() { return raft_.has_common_leader() && !trees_.has_stale_copy(); }

    // A load can write a znode that no broker can use, or change a setting without a notification.
    bool has_load_written_metadata();

    void list_chores(std::vector<Chore>& into) override;

    void conclude() override;

    bool watches_ensemble() const override { return true; }

private:
    const Scenario& scenario_;
    ScenarioCluster& cluster_;
    History& history_;
    Reporter report_;
    RaftChecks raft_;
    TreeChecks trees_;
    ClockErrors clocks_;
};

}  // namespace glasslog::sim
