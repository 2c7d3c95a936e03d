#pragma once

// The drawn icons of the stage and the screens.

#include "gui/scene/scene.hpp"

#include <optional>
#include <string_view>

namespace glasslog::gui {

// clang-format off
enum class Icon : std::uint8_t {
    // Actors, and what their records stand for.
    server, controller, shop, reader, chef, barn, milk, tomato, cheese, person, mask, ear, bank,
    card, cart, truck, mail, chart, gear, plug, phone, cloud, disk, key, shield, bolt, receipt,
    flag, eye,
    // Marks.
    crown, check, cross, warning, question, clock,
    // Commands.
    plus, minus, play, pause, undo, redo, scissors, search, settings, code, more, bin, copy, branch,
    menu, picture, screen, folder, save, database, lock, left, right, down, onward,
};
// clang-format on

// Returns the icon that the `actor` line of a scenario names, such as "barn".
std::optional<Icon> icon_named(std::string_view name);

// Draws an icon into a square with sides of `size`. The crown and food have their own colours.
void draw_icon(Scene& scene, Icon icon, Point center, Color color = Color::text, double size = 24);

}  // namespace glasslog::gui
