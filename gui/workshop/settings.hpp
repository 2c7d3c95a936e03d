#pragma once

// The settings of the parts of a simulated cluster, with their present values.

#include "gui/workshop/workshop.hpp"
#include "sim/language/scenario.hpp"

namespace glasslog::gui::workshop {

// Returns what a setting or an option of a client means to a beginner, in English. It is null for
// the settings that only the catalogue explains.
const char* plain_sentence_of(std::string_view key);

// Returns nothing for a group, and for a part that the set-up does not have.
std::vector<Setting> settings_of(const Part& part, const sim::Scenario& setup);

int min_in_sync_replicas(const std::string& topic, const sim::Scenario& setup);

}  // namespace glasslog::gui::workshop
