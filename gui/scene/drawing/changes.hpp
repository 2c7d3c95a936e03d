#pragma once

// Which parts of a picture differ from the previous one, so that only these are painted again.

#include "gui/scene/scene.hpp"

#include <vector>

namespace glasslog::gui {

inline constexpr std::size_t changed_boxes_max = 48;

// Contains all pixels that the drawable can touch.
Box reach_of(const Drawable& drawable);

// Outside of these boxes, both scenes look the same. They do not overlap, and there are at most
// changed_boxes_max. The scenes must have the same size.
std::vector<Box> changed_boxes(const Scene& before, const Scene& after);

}  // namespace glasslog::gui
