#pragma once

// Decides whether a property can apply to a scenario. A run checks every property that applies, and
// the parser refuses a line that names any other.

#include "sim/language/scenario.hpp"
#include "sim/specification/property.hpp"

#include <optional>
#include <string_view>

namespace glasslog::sim {

// What a scenario lacks for a property.
struct Lack {
    std::string_view reason;  // "the scenario has no consumer group"
    bool can_be_added;        // an `add` step can supply it
};

// Returns nothing if the property applies. `setup` must include what its steps add (setup.hpp).
std::optional<Lack> lack_for(const Property& property, const Scenario& setup);

}  // namespace glasslog::sim
