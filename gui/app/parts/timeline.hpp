#pragma once

// The line at the bottom of the workshop, with a mark for each of the newest moments. The marks are
// evenly spaced, because a fail-over would otherwise be a single point.

#include "gui/controls/surface.hpp"
#include "gui/stage/model/stage_model.hpp"

#include <span>

namespace glasslog::gui {

struct TimelineView {
    std::span<const Moment> moments;
    const Cast* cast = nullptr;
    Instant now;
    Instant edge;

    // Gets the time under the pointer while the knob is dragged, and is_done at the end.
    std::function<void(Instant time, bool is_done)> move;
};

// The line runs through the middle of the box. In a high box, labels stand above it.
void add_timeline(Surface& surface, Box box, const TimelineView& view);

// Draws a sentence in the middle of the box, in smaller letters or on two lines if
// necessary.
void add_caption(Surface& surface, Box box, const std::string& sentence, Color color = Color::text);

}  // namespace glasslog::gui
