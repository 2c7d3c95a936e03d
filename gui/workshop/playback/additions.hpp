#pragma once

// What the stage needs from the scenario, because the trace does not say it, or not yet.

#include "gui/stage/model/stage_model.hpp"
#include "gui/workshop/gestures/inventory.hpp"

namespace glasslog::gui::workshop {

Cast cast_of(const sim::Scenario& scenario);

// Returns the details that any step draws.
StageDetails details_of(const sim::Scenario& scenario);

// Fills in the options of the clients. It also lists the topics, partitions, groups and clients
// that steps have asked for, and takes off the topics and groups that they have removed. A click
// thus has an answer at once, and a stepper counts on from the number that was asked for last.
// Tiles, leaders and bookmarks are never added.
void complete_model(StageModel& model, const Inventory& cluster);

}  // namespace glasslog::gui::workshop
