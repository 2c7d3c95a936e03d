#pragma once

// The second arrangement of the stage, for KRaft and ZooKeeper. Its model has a sketch.

#include "gui/stage/layout/stage_layout.hpp"

namespace glasslog::gui::staging {

// Like lay_out_stage(), for a model with a Coordination.
double lay_out_coordination(Surface& surface,
                            Box room,
                            const StageModel& model,
                            StageView& view,
                            const StageActions& actions);

// Draws the measured fail-overs of real controllers as bars. Returns the bottom of the stage.
double lay_out_failover_chart(Surface& surface, Box room);

}  // namespace glasslog::gui::staging
