#pragma once

// The steps of the scenario language that a gesture writes.

#include "gui/stage/model/gesture.hpp"
#include "gui/workshop/gestures/inventory.hpp"

namespace glasslog::gui::workshop {

// The gesture must have no refusal. The first step is what the user has asked for, and the others
// keep the cluster in the shape that a beginner expects. SetQuorum has no steps.
std::vector<std::string> steps_of(const Gesture& gesture, const Inventory& cluster);

// Returns the value of `acks=` in a scenario.
const char* acks_word(Acks acks);

}  // namespace glasslog::gui::workshop
