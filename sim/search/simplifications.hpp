#pragma once

// The changes by which the shrinker gives the options of a scenario their defaults. A change may
// have no effect, or give a scenario that the parser refuses.

#include "sim/language/scenario.hpp"

#include <functional>
#include <span>
#include <vector>

namespace glasslog::sim {

using ScenarioChange = void (*)(Scenario& scenario);
using LoadChange = std::function<void(LoadSpec& load)>;

std::span<const ScenarioChange> cluster_simplifications();
std::vector<LoadChange> load_simplifications(const LoadSpec& load);

// Returns the key=value words of a `set` or `add topic` step, and null for other steps.
Settings* settings_in(Step& step);

}  // namespace glasslog::sim
