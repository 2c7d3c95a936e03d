#pragma once

// What the stage and the screens draw on. Lengths are pixels of a window with 768 lines.

#include "gui/controls/control.hpp"
#include "gui/controls/easing.hpp"
#include "gui/model/text/language.hpp"

namespace glasslog::gui {

// The styles of text outside the layout Debug.
namespace type {

inline constexpr int pixels_min = 14;

inline constexpr Letters note{Color::text_soft, 14};
inline constexpr Letters label{Color::text_soft, 14, Weight::medium};
inline constexpr Letters section{Color::text_soft, 14, Weight::bold};  // in capitals
inline constexpr Letters soft{Color::text_soft, 15};
inline constexpr Letters body{Color::text, 16};
inline constexpr Letters action{Color::text, 15, Weight::semibold};
inline constexpr Letters name{Color::text, 16, Weight::bold};
inline constexpr Letters title{Color::text, 18, Weight::bold};
inline constexpr Letters heading{Color::text, 22, Weight::bold};

}  // namespace type

// A picture with its controls, while it is laid out.
struct Surface {
    Scene scene = Scene();
    std::vector<Control> controls = {};  // in the order of the Tab key
    Translator tr;
    Easing& easing;
    std::string focused = {};  // the id of a control
    std::string hovered = {};

    // The reference is valid until the next control is added.
    Control& add(Control control) { return controls.emplace_back(std::move(control)); }
};

}  // namespace glasslog::gui
