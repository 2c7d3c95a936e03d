#pragma once

// The timeouts of a scenario, which a random fault outlasts if its line says `past-timeout`.

#include "core/base/time.hpp"

#include <vector>

namespace glasslog::sim {

struct Scenario;

// Returns the times after which a server or load of the scenario gives up on another, in ascending
// order and without repetitions. The list is never empty.
std::vector<Duration> timeouts_of(const Scenario& scenario);

}  // namespace glasslog::sim
