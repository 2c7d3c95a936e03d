#pragma once

// Draws legal admin steps and load options from their catalogues, for a generator of scenarios.

#include "sim/language/scenario.hpp"

#include <cstdint>
#include <functional>
#include <vector>

namespace glasslog::sim {

// Each call returns 64 uniform bits.
using Draw = std::function<std::uint64_t()>;

// Returns a step of this kind, usually after the steps that prepare it, and often followed by one
// that undoes it half way. The times begin at 0 and ascend. The result is empty if the set-up has
// nothing that the step could be about.
std::vector<Branch> draw_admin_episode(const AdminKind& kind,
                                       const Scenario& setup,
                                       const Draw& draw);

// Sets the option to a random value, if it fits the load.
void draw_tuning(const TuningOption& option, LoadSpec& load, const Draw& draw);

}  // namespace glasslog::sim
