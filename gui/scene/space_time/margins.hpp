#pragma once

// What surrounds the plot of the space-time diagram.

#include "gui/scene/space_time/diagram_view.hpp"

namespace glasslog::gui {

// Draws round times at the left, with their lines across the plot.
void add_time_scale(Scene& scene, const DiagramView& diagram, const DiagramFrame& frame);

// Draws the time that the session shows.
void add_time_cursor(Scene& scene, const DiagramView& diagram, const DiagramFrame& frame);

// Draws the name of each node with its present state, and the timer and votes of a voter.
void add_lane_names(Scene& scene, const DiagramView& diagram, const DiagramFrame& frame);

// Draws the legend and the buttons. `is_sample`: some messages were left out.
void add_diagram_footer(Scene& scene,
                        const DiagramView& diagram,
                        const DiagramFrame& frame,
                        bool is_sample);

}  // namespace glasslog::gui
