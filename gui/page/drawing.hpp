#pragma once

// A Scene as numbers, which gui/page/web/painter.js paints on a canvas.

#include "gui/scene/scene.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace glasslog::page {

// `numbers` begins with the width, the height, the colour of the background, and the number of
// boxes to paint; then x y width height of each. A record follows for each drawable that touches
// them, which begins with a gui::Shape and the opacity. Colours are 0xRRGGBB, or -1 for no colour.
//
//   rectangle, ellipse  LOOK x y width height corner
//   polygon             LOOK count, then x y of each corner
//   line                LOOK count, then x y of both ends of each line
//   curve               LOOK, then x y of its four points
//   path                LOOK x y scale; its outline is the next line of `texts`
//   text                colour pixels weight x y; its text is the next line of `texts`
//   LOOK                fill line width dash
struct Drawing {
    std::vector<float> numbers;
    std::string texts;
};

Drawing drawing_of(const gui::Scene& scene, gui::Theme theme);

// A blank canvas has lost the last picture.
enum class Canvas : std::uint8_t { kept, blank };

// Remembers what a canvas shows, so that only the changes are painted.
class Picture {
public:
    // `part` is the part of the scene that the canvas covers. Returns null if it looks as before.
    // The drawing is valid until the next call.
    const Drawing* show(const gui::Scene& scene, gui::Theme theme, gui::Box part, Canvas canvas);

    const gui::Scene& scene() const { return scene_; }

private:
    gui::Scene scene_;
    gui::Theme theme_ = gui::Theme::light;
    gui::Box part_;
    Drawing drawing_;
};

}  // namespace glasslog::page
