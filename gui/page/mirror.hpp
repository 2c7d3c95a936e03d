#pragma once

// A gui::Frame as JSON, from which gui/page/web/screens makes the elements of the page.

#include "gui/app/app.hpp"

#include <map>
#include <string>
#include <vector>

namespace glasslog::page {

// Returns the members of the frame. A panel has id, name, place, background and the height of its
// scene. A box is [x, y, width, height].
std::string frame_json(const gui::Frame& frame);

// Returns {language, is_dark, colors}. `colors` has the variables of gui/page/web/style.css.
std::string appearance_json(const gui::Appearance& appearance);

// Remembers which controls of a panel the browser has, because changing an element is slow.
class ControlMirror {
public:
    // Returns {"changed": [CONTROL…]}, with "order": [ID…] if the list itself is different. An
    // editor has "lines", each of which is a list of [text, colour]. The result is empty if nothing
    // has changed.
    std::string changes(const std::vector<gui::Control>& controls, gui::Theme theme);

private:
    std::vector<std::string> order_;
    std::map<std::string, gui::Control> known_;
    gui::Theme theme_ = gui::Theme::light;
};

}  // namespace glasslog::page
