#pragma once

// A sheet stands to the right of a screen, or below it on a phone. It has a title and a button that
// closes it, and its content scrolls.

#include "gui/app/parts/composer.hpp"
#include "gui/controls/icons.hpp"

namespace glasslog::gui {

inline constexpr double sheet_margin = 20;
inline constexpr const char* sheet_close_id = "sheet/close";

struct Sheet {
    std::string id;
    Icon icon = Icon::question;
    std::string title;
    std::function<void()> close;
    double width = 360;
    double narrow_share = 0.5;  // the part of a phone's height that it takes

    // Draws one row of buttons, which stays below the content.
    std::function<void(Surface& surface, Box row)> footer = {};
};

void add_sheet(Composer& composer, const Sheet& sheet, const Composer::Draw& content);

}  // namespace glasslog::gui
