#pragma once

// GroupChecks: checks the theorems of sim/properties/groups during a run and at its end.

#include "core/trace/kinds/group.hpp"
#include "sim/checkers/condition_evaluator.hpp"

#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace glasslog::sim {

// The promises of coordinators and of the client library: together, "groups-sound".
const std::vector<std::string>& group_promises();

// The promises about streams groups: together, "tasks-sound".
const std::vector<std::string>& task_promises();

// The promises that also depend on the application.
const std::vector<std::string>& delivery_promises();

class GroupChecks {
public:
    using Broken = std::function<void(const std::string& promise, const std::string& text)>;

    GroupChecks(const ConditionEvaluator& conditions, Broken broken)
        : conditions_(conditions), broken_(std::move(broken)) {}

    // Must be called before the ConditionEvaluator sees the event.
    void see(NodeId node, const trace::AnyKind& kind) const;

    // True when all groups keep "groups-converge" and "tasks-assigned".
    bool have_converged() const;

    // Called once, when the groups have converged or have had enough time.
    void conclude() const;

private:
    void see_change(NodeId node, const trace::kinds::PartitionsChanged& change) const;
    std::optional<std::string> missing_of(const std::string& id, const GroupRecord& group) const;
    void report(const char* promise,
                const std::string& group,
                const std::optional<std::string>& text) const;

    const ConditionEvaluator& conditions_;
    Broken broken_;
};

}  // namespace glasslog::sim
