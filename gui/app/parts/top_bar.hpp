#pragma once

// The bar with the logo and the tabs, and the menu that its last button opens.

#include "gui/app/document/documents.hpp"
#include "gui/app/parts/screen.hpp"

namespace glasslog::gui {

// The title of the workshop's document, which opens its menu.
struct DocumentButton {
    std::string title;
    Documents::State state = Documents::State::unchanged;
    bool is_open = false;
    std::function<void()> press;
};

struct TopBarExtras {
    std::function<void()> back = {};  // a button that leads to a lesson takes the place of the logo
    const DocumentButton* document = nullptr;
};

// With a stage, the bar offers its layers, an export and a presentation; without one, the
// languages. What does not fit is left out, because the menu has it too.
void add_top_bar(Composer& composer,
                 Navigator& navigator,
                 Tab tab,
                 StagePane* stage,
                 const TopBarExtras& extras = {});

void add_menu_button(Surface& surface, Box box, Navigator& navigator);

// Adds one line of a menu. `close` is called before its command.
void add_menu_entry(Surface& surface,
                    Box box,
                    const MenuEntry& entry,
                    const std::function<void()>& close = {});

// Adds the sheet with the commands of a screen, and with the settings for language and look.
void add_menu(Composer& composer, Navigator& navigator, Screen& screen);

}  // namespace glasslog::gui
