#pragma once

// A Scene as numbers, which gui/page/web/painter.js paints on a canvas.

#include "gui/scene/scene.hpp"

#include <string>
#include <vector>

namespace glasslog::page {

// `numbers` begins with the width, the height, the colour of the paper, and the number of boxes to
// paint; then x y width height of each. A record follows for each drawable that touches them, whose
// first number is a gui::Shape. Colours are 0xRRGGBB, or -1 for no colour.
//
//   rectangle, ellipse  LOOK x y width height corner
//   polygon             LOOK count, then x y of each corner
//   line                LOOK count, then x y of both ends of each line
//   text                colour pixels is_bold x y; its text is the next line of `texts`
//   LOOK                fill line width dash
struct Drawing {
    std::vector<float> numbers;
    std::string texts;
};

// `before` is what the canvas shows, in the same theme. If it is null, everything is painted.
Drawing drawing_of(const gui::Scene& scene, gui::Theme theme, const gui::Scene* before);

}  // namespace glasslog::page
