#pragma once

// The line `history kafka`: translates the Journal of a run into a Jepsen history, and checks it.
// docs/reference/histories.md, "Simulated runs", has the translation.

#include "sim/checkers/expectations.hpp"
#include "sim/language/anomaly.hpp"

namespace glasslog::sim {

// True if a line of the scenario names the history or one of its anomalies.
bool wants_history_check(const Expectations& expectations);

// Called after the audit, which becomes the final polls. on_operation: optional; gets each entry of
// the history. Returns false if the history has no record.
bool check_history(const Scenario& scenario,
                   const History& history,
                   Expectations& expectations,
                   const std::function<void(const jepsen::Operation&)>& on_operation);

}  // namespace glasslog::sim
