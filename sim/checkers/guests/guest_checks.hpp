#pragma once

// GuestChecks: judges how guests end, and compares their requests with the committed logs.

#include "sim/checkers/promises/promise_model.hpp"

#include <memory>

namespace glasslog::sim {

// Says how a process has failed, and with which of its lines it has explained that.
Evidence evidence_of_failure(const std::string& name,
                             const GuestActivity& guest,
                             const GuestFailure& failure,
                             GuestRole role);

std::unique_ptr<Checker> make_guest_checks(ScenarioCluster& cluster,
                                           const History& history,
                                           const PromiseModel& model,
                                           Reporter report);

}  // namespace glasslog::sim
