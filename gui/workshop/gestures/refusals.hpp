#pragma once

// Why a gesture is not possible, or has a side effect, in the words of a beginner.

#include "gui/stage/model/gesture.hpp"
#include "gui/workshop/gestures/inventory.hpp"

namespace glasslog::gui::workshop {

// Returns nothing if the gesture fits the cluster. The parser may still refuse the value of a
// setting.
std::optional<Phrase> refusal_of(const Gesture& gesture, const Inventory& cluster);

// The gesture must have no refusal.
std::optional<Phrase> warning_of(const Gesture& gesture, const Inventory& cluster);

Phrase run_is_full();

// The simulator gives its reasons only in English.
Phrase refused_by_simulator(const std::string& reason);

}  // namespace glasslog::gui::workshop
