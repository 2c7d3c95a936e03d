#pragma once

// Does what the command line asks for: chooses the screen, and runs the window or writes its files.

#include "gui/window/shell/command_line.hpp"
#include "gui/window/shell/script.hpp"

namespace glasslog::gui {

// Returns when the window is closed, or when the files are written.
Success launch(const Request& request, bool has_display);

}  // namespace glasslog::gui
