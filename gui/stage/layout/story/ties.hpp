#pragma once

// What lies between the cards of a lesson, besides the wires.

#include "gui/stage/layout/story/middle.hpp"

namespace glasslog::gui::staging::story {

// Draws a board with its arrows and taps.
void draw_board(const Canvas& canvas, const PlacedBoard& placed);

// The captions avoid the controls from `first_control` on.
void draw_wire_captions(const Canvas& canvas, std::size_t first_control);

}  // namespace glasslog::gui::staging::story
