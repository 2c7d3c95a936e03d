#pragma once

// Measures the screens as they run: `glasslog-gui --measure`. It is part of the program, so that
// every build can be measured on every machine.

#include "gui/window/shell/script.hpp"

namespace glasslog::gui {

// Prints the frames in each second, the time until a click on a switch shows its result, the
// memory, and the CPU time after Space has paused the run. It takes about half a minute.
Success measure_screens(Shell& shell, const std::string& switch_id);

}  // namespace glasslog::gui
