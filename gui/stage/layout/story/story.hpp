#pragma once

// The stage of a lesson. It has few things and no tools, so its cards are as large as their
// contents, and its tiles as large as the room allows.

#include "gui/stage/layout/stage_layout.hpp"

namespace glasslog::gui::staging::story {

// False for a stage with tools, and for a cluster so large that it must fold.
bool can_show(const StageModel& model, const StageView& view);

// The parameters and the result are those of lay_out_stage().
double lay_out(Surface& surface,
               Box room,
               const StageModel& model,
               StageView& view,
               const StageActions& actions);

}  // namespace glasslog::gui::staging::story
