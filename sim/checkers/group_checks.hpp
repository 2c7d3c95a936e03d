#pragma once

// GroupChecks: checks the properties of consumer groups and streams groups, during a run and at its
// end.

#include "core/trace/kinds/group.hpp"
#include "sim/checkers/checker.hpp"
#include "sim/checkers/conditions/condition_evaluator.hpp"
#include "sim/checkers/group_obstacles.hpp"

#include <optional>
#include <string>
#include <utility>

namespace glasslog::sim {

class GroupChecks final : public Checker {
public:
    GroupChecks(const ConditionEvaluator& conditions, Reporter report)
        : conditions_(conditions),
          groups_(conditions.group_history()),
          promises_(conditions.history().promises()),
          report_(std::move(report)) {}

    void see(NodeId node, const trace::AnyKind& kind) override;

    // True when all groups without an obstacle keep "groups-converge" and "tasks-assigned".
    bool have_converged(const GroupObstacles& obstacles = {}) const;

    // Called once, when the groups have converged or have had enough time.
    void check_convergence(const GroupObstacles& obstacles = {}) const;

private:
    void see_commit(NodeId node, const trace::kinds::OffsetCommitted& commit) const;
    void see_deletion(NodeId node, const trace::kinds::OffsetCommitted& deletion) const;
    bool may_be_of_deleted_topic(NodeId node, const trace::kinds::OffsetCommitted& deletion) const;
    void see_change(NodeId node, const trace::kinds::PartitionsChanged& change) const;
    void see_first_record(NodeId node, const trace::kinds::ReadingResumed& first) const;
    void see_record(const trace::kinds::RecordProcessed& record) const;
    void check_offset(const std::string& id,
                      const std::string& partition,
                      const std::string& obstacle) const;
    GroupLimits limits_of(const std::string& id) const;
    bool has_tasks(const std::string& id) const;
    std::optional<std::string> missing_of(const std::string& id) const;

    // Reports a comparison of a group.
    void note(const Property& property,
              const std::string& group,
              std::optional<Evidence> evidence) const;

    void note(const Property& property,
              const std::string& group,
              const std::optional<std::string>& text) const;

    const ConditionEvaluator& conditions_;
    const GroupHistory& groups_;
    const Promises& promises_;
    Reporter report_;
};

}  // namespace glasslog::sim
