#pragma once

// HistoryChecks, for the line `history kafka`: translates the Journal of a run into a Jepsen
// history, and looks for anomalies. docs/reference/histories.md has the translation.

#include "sim/checkers/checker.hpp"
#include "sim/checkers/expectations.hpp"
#include "sim/history/operation.hpp"

#include <functional>
#include <utility>

namespace glasslog::sim {

class HistoryChecks final : public Checker {
public:
    using OnOperation = std::function<void(const jepsen::Operation&)>;

    // on_operation: optional; receives each entry of the history at the end.
    HistoryChecks(const Scenario& scenario,
                  const History& history,
                  Expectations& expectations,
                  OnOperation on_operation)
        : scenario_(scenario),
          history_(history),
          expectations_(expectations),
          on_operation_(std::move(on_operation)) {}

    // The audit becomes the final polls.
    void conclude() override;

private:
    const Scenario& scenario_;
    const History& history_;
    Expectations& expectations_;
    OnOperation on_operation_;
};

}  // namespace glasslog::sim
