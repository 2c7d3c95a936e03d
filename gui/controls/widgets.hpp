#pragma once

// Buttons, switches and fields. Each function draws one, and adds its Control to the surface. The
// caller gives the id, the box, the name and what it does.

#include "gui/controls/icons.hpp"
#include "gui/controls/surface.hpp"

#include <optional>

namespace glasslog::gui {

enum class ButtonStyle : std::uint8_t {
    plain,
    main,
    ghost,  // a dashed frame, for adding something in its place
    link,   // only its text and icon
    band_plain,
    band_main,
};

struct ButtonFace {
    ButtonStyle style = ButtonStyle::plain;
    std::optional<Icon> icon = {};
    std::optional<std::string> text = {};  // the name of the control, unless this is set
    int pixels = 15;
};

// Returns the width that a button with this text needs.
double button_width(const std::string& text, const ButtonFace& face = {});

// A button that is on looks pressed, and one with a refusal looks disabled.
void add_button(Surface& surface, Control control, const ButtonFace& face = {});

inline constexpr Size switch_size{40, 22};

// The knob has a sign for on and off, besides its position and the colour.
void add_switch(Surface& surface, Control control);

// A row of options, of which one is chosen. `name` says what they choose.
struct Options {
    std::string id;
    std::string name;
    std::vector<std::string> texts;
    std::size_t chosen = 0;
    std::function<void(std::size_t)> choose;
    int pixels = 14;

    // Returns the width that the texts need. A wider box is shared out among them.
    double width() const;
};

void add_options(Surface& surface, Box box, const Options& options);

inline constexpr Size stepper_size{88, 30};

// A number between two buttons. A refusal says why it cannot be lower or higher.
struct Stepper {
    std::string id;
    std::string name;
    int value = 0;
    std::string lower_refusal;
    std::string higher_refusal;
    std::function<void(int)> set;
};

void add_stepper(Surface& surface, Box box, const Stepper& stepper);

// A knob with `count` positions. `preview` is called while it is dragged, and `set` at the end.
struct Slider {
    std::string id;
    std::string name;
    std::string value;  // the position in words
    int position = 0;
    int count = 2;
    std::function<void(int)> preview;
    std::function<void(int)> set;
};

void add_slider(Surface& surface, Box box, const Slider& slider);

// Draws the frame of a field, and its text unless the host shows it. `control.box` is the frame.
void add_field(Surface& surface, Control control, std::optional<Icon> icon = {});

// Lets screen readers read what the picture shows in this box.
void describe(
    Surface& surface, const std::string& id, Box box, std::string text, Role role = Role::text);

// Draws a wrapped text from the top of the box, and describes it. Returns the y below it.
double add_paragraph(Surface& surface,
                     const std::string& id,
                     Box box,
                     const std::string& text,
                     const Letters& letters);

}  // namespace glasslog::gui
