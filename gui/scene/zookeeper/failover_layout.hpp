#pragma once

// The plot of the lesson why-kraft: how long real clusters take to replace their controller, in
// both modes, as their partitions grow. It shows measurements, not the run.

#include "gui/model/text/language.hpp"
#include "gui/scene/scene.hpp"

namespace glasslog::gui {

inline constexpr double failover_height = 420;

// A line for each system of measured_failovers(), and its figures in a table below.
Scene layout_failover(Size size, Translator tr);

}  // namespace glasslog::gui
