#pragma once

// Finds controls in a Frame, for the keyboard, and draws what belongs to them: the ring of the
// focus, and a notice.

#include "gui/app/app.hpp"

namespace glasslog::gui {

// The id of the drawables of a notice, which may cover others.
inline constexpr const char* notice_id = "notice";

// Returns null if the frame has no such control.
const Control* find_control(const Frame& frame, const std::string& id);

// Returns the id of the tab stop after or before a control. They form a circle. by: 1 or -1.
std::string next_tab_stop(const Frame& frame, const std::string& id, int by);

// Returns the id of the nearest control of the same panel in the direction of an arrow key, or an
// empty one.
std::string neighbour_of(const Frame& frame, const std::string& id, Key arrow);

void draw_focus_ring(Frame& frame, const std::string& id);

// Draws a sentence beside a control. If there is no such control, it stands at the top of the
// largest panel.
void draw_notice(Frame& frame, const std::string& id, const std::string& sentence, double opacity);

}  // namespace glasslog::gui
