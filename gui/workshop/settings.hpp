#pragma once

// The settings of the parts of a simulated cluster, with their present values.

#include "gui/workshop/workshop.hpp"
#include "sim/language/scenario.hpp"

namespace glasslog::gui::workshop {

// Returns nothing for a group, and for a part that the set-up does not have.
std::vector<Setting> settings_of(const Part& part, const sim::Scenario& setup);

}  // namespace glasslog::gui::workshop
