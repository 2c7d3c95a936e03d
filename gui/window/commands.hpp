#pragma once

// All that a user can do in the window. Menus, keys, the tool bar and the sheet of keys are derived
// from this list.

#include <functional>
#include <span>
#include <string>
#include <vector>

namespace glasslog::gui {

class MainWindow;

// `keys` are separated by spaces, and spelled as QKeySequence reads them. `refusal` returns why the
// command is not possible now, or nothing. A command that is not offered is left out of its menu.
// Only `run` is required.
struct Command {
    std::string name;
    const char* text;
    std::string keys;
    std::function<void(MainWindow&)> run;
    std::function<std::string(MainWindow&)> refusal = {};
    std::function<bool(MainWindow&)> is_checked = {};
    std::function<bool(MainWindow&)> is_offered = {};
};

// A menu of the menu bar. Its sections are separated by lines.
struct Menu {
    const char* title;
    std::vector<std::vector<Command>> sections;
};

std::vector<Menu> command_menus();

// The title of the menu that is also the context menu of all objects.
inline constexpr std::string_view fault_menu_title = "F&aults";

}  // namespace glasslog::gui
