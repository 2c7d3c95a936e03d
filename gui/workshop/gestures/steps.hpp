#pragma once

// The steps of the scenario language that a gesture writes.

#include "gui/stage/model/gesture.hpp"
#include "gui/workshop/gestures/inventory.hpp"

namespace glasslog::gui::workshop {

// New topics and groups take the first of these names that is free. The stage translates them.
inline constexpr const char* usual_topics[] = {tr_later("orders"),
                                               tr_later("payments"),
                                               tr_later("stock"),
                                               tr_later("reviews"),
                                               tr_later("clicks")};
inline constexpr const char* usual_groups[] = {tr_later("billing"),
                                               tr_later("shipping"),
                                               tr_later("analytics"),
                                               tr_later("search"),
                                               tr_later("audit")};

// The gesture must have no refusal. The first step is what the user has asked for, and the others
// keep the cluster in the shape that a beginner expects. Only the removal of a topic comes last,
// after that of its groups. SetQuorum has no steps.
std::vector<std::string> steps_of(const Gesture& gesture, const Inventory& cluster);

// Returns the value of `acks=` in a scenario.
const char* acks_word(Acks acks);

}  // namespace glasslog::gui::workshop
