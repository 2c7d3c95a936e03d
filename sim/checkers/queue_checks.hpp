#pragma once

// The checks of share groups at the end of a run.

#include "sim/checkers/conditions/condition_evaluator.hpp"

namespace glasslog::sim {

// Checks "no-record-passed" and "dead-letters-exact". The letters are read from the disks of the
// leaders of their topics.
void conclude_queues(const Scenario& scenario, const ConditionEvaluator& conditions, World& world);

}  // namespace glasslog::sim
