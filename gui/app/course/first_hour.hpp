#pragma once

// The first part of the course as a path, with a station for each lesson.

#include "gui/app/course/course.hpp"
#include "gui/app/parts/screen.hpp"

namespace glasslog::gui {

// From this width on, the path leads to the right. A narrower one leads down.
inline constexpr double level_path_width = 900;

// Returns the y below the path, which is at least the bottom of the box.
double add_first_hour_path(Surface& surface, Box box, const Course& course, Navigator& navigator);

}  // namespace glasslog::gui
