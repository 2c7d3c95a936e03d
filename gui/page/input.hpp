#pragma once

// Turns what the browser reports into the terms of gui/app.

#include "gui/app/app.hpp"

#include <optional>
#include <string_view>
#include <vector>

namespace glasslog::page {

// Takes the name of a key in the DOM, such as "ArrowLeft", or a shortcut such as "Control+Shift+z".
// Tab and F5 stay with the browser.
std::optional<gui::Key> key_named(std::string_view name);

// Returns the control that a pointer at this point means, or null. A finger is not exact, so a
// small control within `radius` wins over a large one behind it, such as a switch over its card.
const gui::Control* aimed_at(const std::vector<gui::Control>& controls,
                             gui::Point point,
                             double radius);

// Reads the result of courseJson() in gui/page/web/library.js.
std::vector<gui::CourseEntry> course_in(std::string_view json);

}  // namespace glasslog::page
