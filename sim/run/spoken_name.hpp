#pragma once

#include "sim/language/scenario.hpp"

#include <string>

namespace glasslog::sim {

struct SpokenName {
    std::string en;
    std::string pt;
};

// Returns what the narration calls a node or a topic. In a staged scenario, that is its name on
// the stage, such as "Broker 2" or "Shop"; otherwise it is `name`.
SpokenName spoken_name(const Scenario& scenario, const std::string& name);

}  // namespace glasslog::sim
