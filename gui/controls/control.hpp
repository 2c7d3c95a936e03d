#pragma once

// What a user can do in a picture. The Scene has the shapes of a button, and its Control says where
// it is, what a screen reader calls it, and what it does. The window and the page route the
// pointer, the keyboard and assistive technology to these.

#include "gui/scene/scene.hpp"

#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::gui {

enum class Role : std::uint8_t {
    button,
    toggle,  // a switch; see is_on
    option,  // one of several; see is_on
    slider,  // `value` says its position in words
    field,   // one line of text. While it has the focus, the host shows a native field in its box.
    editor,  // many lines of text, always shown by the host
    object,  // a tile or a mark, which can be selected; see is_on
    heading,
    text,  // only for screen readers, like a heading
};

// The positions are in the coordinates of the Scene. A drag is reported when the pointer goes down,
// whenever it moves, and with `is_done` when it goes up.
struct Drag {
    Point from;
    Point to;
    bool is_done = false;
};

// The bytes of a line from `begin` up to `end`, exclusive, have this colour.
struct ColoredSpan {
    std::size_t begin = 0;
    std::size_t end = 0;
    Color color = Color::text;

    friend bool operator==(const ColoredSpan&, const ColoredSpan&) = default;
};

// What the host needs to show a field or an editor.
struct Typing {
    Letters letters;
    std::string placeholder = {};
    std::size_t bytes_max = 64;
    int error_line = 0;  // counted from 1; 0 if there is no error
    std::vector<ColoredSpan> (*colors_of)(std::string_view line) = nullptr;
};

struct Control {
    std::string id;  // unique in a frame, and equal in the next one
    Role role = Role::button;
    Box box;
    std::string name;  // what a screen reader says, in the user's language
    std::string value = {};
    std::string refusal = {};  // why it is disabled; pressing it shows this sentence
    double corner = 10;
    bool is_on = false;
    bool is_tab_stop = true;  // the arrow keys reach the others

    std::function<void()> press = {};                   // a click, Space or Enter
    std::function<void(int by)> step = {};              // an arrow key: -1 or 1
    std::function<void(const Drag&)> drag = {};         // one without a move also presses
    std::function<void(const std::string&)> edit = {};  // gets the whole text after each change
    Typing typing = {};

    bool takes_focus() const { return role != Role::heading && role != Role::text; }
};

// Returns the topmost control at a point that takes the focus, or else the nearest one within
// `radius`, because a finger is not exact. Null if there is no such control.
const Control* control_at(const std::vector<Control>& controls, Point point, double radius = 0);

}  // namespace glasslog::gui
