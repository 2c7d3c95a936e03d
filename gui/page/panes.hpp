#pragma once

// The pictures of the page. Each is a layout of gui/scene; here they only get their sizes.

#include "gui/session/session.hpp"

#include <cstdint>

namespace glasslog::page {

// The script has the same numbers.
enum class Pane : std::uint8_t { map, details, comparison, timeline, diagram };

// The height that the details have needed so far at one width. It only grows, so that the picture
// does not jump while time passes.
struct PaneHeights {
    double width = 0;
    double details = 0;
};

// The scene is scaled to the width of the room. Map and diagram have its proportions. Details
// and comparison can be higher than the room, and are then scrolled; the timeline has the height of
// its rows.
gui::Scene layout_pane(const gui::Session& session,
                       Pane pane,
                       gui::Size room,
                       PaneHeights& heights);

}  // namespace glasslog::page
