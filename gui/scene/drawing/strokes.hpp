#pragma once

// The details of painting that the window and the page have in common.

#include "gui/scene/scene.hpp"

#include <string>
#include <vector>

namespace glasslog::gui {

// Returns the lines of a hatched rectangle, one pixel wide. A pattern would end up as an image in
// SVG and PDF files.
std::vector<Line> hatch_of(const Drawable& rectangle);

// A text that fits into its box, and the left end of its baseline.
struct PlacedText {
    std::string text;
    Point origin;
};

PlacedText placed(const Drawable& text);

}  // namespace glasslog::gui
