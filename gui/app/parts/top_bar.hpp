#pragma once

// The bar with the logo and the tabs, and the menu that its last button opens.

#include "gui/app/parts/screen.hpp"

namespace glasslog::gui {

// With a stage, the bar offers its layers, an export and a presentation; without one, the
// languages. What does not fit is left out, because the menu has it too. With `back`, a button
// that leads to a lesson takes the place of the logo.
void add_top_bar(Composer& composer,
                 Navigator& navigator,
                 Tab tab,
                 StagePane* stage,
                 const std::function<void()>& back = {});

void add_menu_button(Surface& surface, Box box, Navigator& navigator);

// Adds the sheet with the commands of a screen, and with the settings for language and look.
void add_menu(Composer& composer, Navigator& navigator, Screen& screen);

}  // namespace glasslog::gui
