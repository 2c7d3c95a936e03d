#pragma once

// QueueChecks: the checks of share groups at the end of a run. ShareHistory makes all others.

#include "sim/checkers/conditions/condition_evaluator.hpp"
#include "sim/checkers/group_obstacles.hpp"
#include "sim/cluster/scenario_cluster.hpp"

#include <optional>
#include <string>
#include <utility>

namespace glasslog::sim {

class QueueChecks {
public:
    QueueChecks(ScenarioCluster& cluster, const ConditionEvaluator& conditions, Reporter report)
        : cluster_(cluster), conditions_(conditions), report_(std::move(report)) {}

    // True if each group with a running worker and no obstacle has finished all its records.
    bool have_drained(const GroupObstacles& obstacles = {}) const;

    // Called once, when the queues have drained or have had enough time.
    void conclude(const GroupObstacles& obstacles) const;

private:
    bool is_running_worker(const LoadSpec& load) const;
    std::optional<Evidence> backlog_of(const LoadSpec& worker) const;
    ShareHistory::Letters read_letters(const std::string& group, const std::string& topic) const;

    ScenarioCluster& cluster_;
    const ConditionEvaluator& conditions_;
    Reporter report_;
};

}  // namespace glasslog::sim
