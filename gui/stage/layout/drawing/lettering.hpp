#pragma once

// Texts that must fit their room in every language. The stage's own labels come in several
// wordings and are never cut. Only what a user has written is shortened.

#include "gui/controls/shapes.hpp"

namespace glasslog::gui::staging {

// From the longest to the shortest.
using Wordings = std::initializer_list<std::string>;

// Draws the first wording that fits, or nothing. `at` and the result are as for draw_text().
Box draw_fitting(Scene& scene, Point at, Wordings wordings, const Letters& letters, double room);

// Draws the first wording that fits into the box in one line or, if it is high enough, in two.
// Returns the box of the text, which is empty if no wording fits.
Box draw_note(Scene& scene, Box box, Wordings wordings, const Letters& letters);

// Draws what a user has written: smaller if it is too wide, and shortened if that is not enough.
Box draw_name(Scene& scene, Point at, const std::string& name, Letters letters, double room);

// Draws "topic orders" with the name in bold, or only the name if the room is small. `kind` and
// `name` differ only in their text and weight. Returns the right end.
double draw_kind_and_name(
    Scene& scene, Point at, const std::string& kind, const TextRun& name, double room);

// Wraps a text into as few lines as the room allows, and makes them about equally wide.
std::vector<std::string> even_lines(const std::string& text, const Letters& letters, double room);

// Returns the beginning of a key or a value as one line.
std::string excerpt_of(std::string_view text);

}  // namespace glasslog::gui::staging
