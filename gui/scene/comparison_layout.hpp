#pragma once

// Two runs side by side.

#include "gui/model/run.hpp"
#include "gui/scene/view.hpp"

#include <optional>

namespace glasslog::gui {

// One of the two runs.
struct Side {
    const Run& run;
    std::string name;
};

// The input of layout_comparison(). difference: the position of the first event that differs; empty
// if the runs are equal so far.
struct Comparison {
    Side left;
    Side right;
    std::optional<std::size_t> difference;
};

// The first difference, and for each run what became of its records, and its logs at view.time.
// In a narrow picture, the left run is above the right one.
Scene layout_comparison(const View& view, const Comparison& runs);

// The height that it needs if the logs of one run need `details`.
double comparison_height(double width, double details);

}  // namespace glasslog::gui
