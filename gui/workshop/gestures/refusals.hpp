#pragma once

// Why a gesture is not possible, in the words of a beginner.

#include "gui/stage/model/gesture.hpp"
#include "gui/workshop/gestures/inventory.hpp"

namespace glasslog::gui::workshop {

// Returns nothing if the gesture fits the cluster. The parser may still refuse the value of a
// setting.
std::optional<Phrase> refusal_of(const Gesture& gesture, const Inventory& cluster);

}  // namespace glasslog::gui::workshop
