#pragma once

// --export for a talk. It plays the lessons or scenarios without opening a window.

#include "gui/window/shell/command_line.hpp"
#include "gui/window/shell/script.hpp"

namespace glasslog::gui {

// False for an export that shows the window's own state, such as a picture after --press.
bool is_for_talk(const Request& request);

// Prints its progress every few seconds, and then the paths that it has written.
Success export_talk(const Request& request, CourseFiles& course);

}  // namespace glasslog::gui
