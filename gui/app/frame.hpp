#pragma once

// All that the window or the page shows at one moment.

#include "gui/controls/control.hpp"

namespace glasslog::gui {

// A rectangle of the window. Its scene is as wide as `place`; if it is higher, the host scrolls it.
struct Panel {
    std::string id;    // a panel with the same id keeps its scroll position
    std::string name;  // for screen readers
    Box place;
    Scene scene = Scene();
    std::vector<Control> controls = {};
};

enum class ScreenKind : std::uint8_t { start, lesson, workshop, cluster };

// Lengths are in the units of a Scene, which the host multiplies by `scale`.
struct Frame {
    double scale = 1;
    Theme theme = Theme::light;
    std::string title;
    ScreenKind screen = ScreenKind::start;
    std::string lesson;         // its name, on the screen of a lesson of the course
    std::vector<Panel> panels;  // they fill the window, and do not overlap
    std::string focused;       // the id of a control; the host scrolls it into view when it changes
    std::string announcement;  // a screen reader says it whenever it changes
    bool has_unsaved_work = false;  // the host asks before it closes
};

}  // namespace glasslog::gui
