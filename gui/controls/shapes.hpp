#pragma once

// The shapes that the stage and the screens share: cards, tiles, wires, and lines of mixed text.

#include "gui/controls/icons.hpp"

#include <initializer_list>
#include <string>
#include <string_view>

namespace glasslog::gui {

// A piece of a line of text.
struct TextRun {
    std::string text;
    Letters letters;
};

double width_of(std::initializer_list<TextRun> runs);

// Draws one line. `at` is in the middle of its height, and at its left, centre or right, as
// `letters` says. A text that is wider than `room` is shortened. Returns its box.
Box draw_text(
    Scene& scene, Point at, const std::string& text, const Letters& letters, double room = 1e9);

// Draws the pieces one after the other, from the left. Returns the right end.
double draw_runs(Scene& scene, Point at, std::initializer_list<TextRun> runs);

// Returns the first of the texts that is at most `room` wide, or else the last one.
std::string first_fitting(std::initializer_list<std::string> texts,
                          const Letters& letters,
                          double room);

// Draws a raised card with a soft shadow.
void draw_card(
    Scene& scene, Box box, Color edge = Color::edge, double edge_width = 1, double corner = 14);

// Draws an icon on a pale disc.
void draw_badge(Scene& scene, Icon icon, Point center, double radius = 19);

// Draws a wire with an arrowhead whose tip is the end of the curve.
void draw_wire(Scene& scene, const Curve& curve, const Look& look, const std::string& id = {});

// A key has the same colour in every run. An empty key is grey.
Color color_of_key(std::string_view key);

// The tiles of a leader are solid, and those of a follower are outlined.
enum class TileStyle : std::uint8_t { solid, outlined };

// Draws a tile without its text, and returns the style for a text of this size on it.
Letters draw_tile(Scene& scene, Box box, Color color, TileStyle style, int pixels = 14);

}  // namespace glasslog::gui
