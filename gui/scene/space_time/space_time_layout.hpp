#pragma once

// The space-time diagram: a lane for each node, and an arrow for each message.

#include "gui/scene/space_time/diagram_view.hpp"

namespace glasslog::gui {

// Time runs downwards. A lane shows when its node was down or paused, and the timers of a voter.
// Landmarks and the numbered causes of the selection have labels. The number of drawables depends
// on the size of the picture, not on that of the run.
//
// Ids: "node:1", "link:1:2", "message:EVENT", "request:EVENT", "event:EVENT", and the buttons
// below.
Scene layout_space_time(const DiagramView& diagram);

// True for a narrated trace with few events, such as one of `glasslog sim lab`. Its diagram shows
// all of it, and also marks each append and commit.
bool is_short_story(const Run& run);

namespace diagram_button {

inline constexpr const char* zoom_in = "diagram:in";
inline constexpr const char* zoom_out = "diagram:out";
inline constexpr const char* causes = "diagram:causes";
inline constexpr const char* spread = "diagram:spread";
inline constexpr const char* routine = "diagram:routine";

}  // namespace diagram_button

}  // namespace glasslog::gui
