#pragma once

// What the header of a trace says about the scenario of its run.

#include "core/trace/file/scenario_head.hpp"
#include "sim/language/scenario.hpp"

namespace glasslog::sim {

trace::ScenarioHead head_of(const Scenario& scenario);

}  // namespace glasslog::sim
