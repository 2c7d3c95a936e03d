#pragma once

// The pane of metrics.

#include "gui/scene/view.hpp"

namespace glasslog::gui {

inline constexpr double metrics_height = 178;

// A table: each metric now, and its change since `before`, which is one second earlier.
Scene layout_metrics(const View& view, const trace::Snapshot& before);

}  // namespace glasslog::gui
