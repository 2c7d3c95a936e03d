#pragma once

// GroupChecks: checks the properties of consumer groups and streams groups, during a run and at its
// end.

#include "core/trace/kinds/group.hpp"
#include "sim/checkers/checker.hpp"
#include "sim/checkers/conditions/condition_evaluator.hpp"

#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace glasslog::sim {

class GroupChecks final : public Checker {
public:
    GroupChecks(const ConditionEvaluator& conditions, Reporter report)
        : conditions_(conditions), report_(std::move(report)) {}

    void see(NodeId node, const trace::AnyKind& kind) override;

    // True when all groups keep "groups-converge" and "tasks-assigned".
    bool have_converged() const;

    // Called once, when the groups have converged or have had enough time.
    void check_convergence() const;

private:
    void see_change(NodeId node, const trace::kinds::PartitionsChanged& change) const;
    std::optional<std::string> missing_of(const std::string& id, const GroupRecord& group) const;
    void note(const Property& property,
              const std::string& group,
              std::optional<Evidence> evidence) const;
    void note(const Property& property,
              const std::string& group,
              const std::optional<std::string>& text) const;

    const ConditionEvaluator& conditions_;
    Reporter report_;
};

}  // namespace glasslog::sim
