#pragma once

// The sizes of texts. All pictures use Inter without hinting and kerning, so a table gives the
// width of a text on every screen, on paper and in a browser.

#include "gui/scene/drawing/palette.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace glasslog::gui {

// The sizes in the panes of the layout Debug, in pixels at scale 1.
namespace sizes {

inline constexpr int small = 11;  // no text is smaller
inline constexpr int body = 13;
inline constexpr int title = 15;
inline constexpr int clock = 17;
inline constexpr int narration = 19;

inline constexpr double node_line = 2;
inline constexpr double leader_line = 2.6;
inline constexpr double mark_radius = 8;
inline constexpr double cell_height = 24;
inline constexpr double cell_width = 27;  // offsets are printed in every cell

}  // namespace sizes

enum class Weight : std::uint8_t { regular, medium, semibold, bold };

constexpr Weight bold_if(bool is_bold) {
    return is_bold ? Weight::bold : Weight::regular;
}

enum class Align : std::uint8_t { left, centre, right };

// The style of a text. It is always centred vertically.
struct Letters {
    Color color = Color::ink;
    int pixels = sizes::body;
    Weight weight = Weight::regular;
    Align align = Align::left;

    static Letters small(Color color, bool is_bold = false) {
        return {.color = color, .pixels = sizes::small, .weight = bold_if(is_bold)};
    }

    static Letters strong(Color color) { return {.color = color, .weight = Weight::bold}; }

    Letters centred() const { return {color, pixels, weight, Align::centre}; }

    Letters right_aligned() const { return {color, pixels, weight, Align::right}; }

    Letters in(Color other) const { return {other, pixels, weight, align}; }

    // Smaller, down to sizes::small, until the text is at most `room` wide.
    Letters fitted(std::string_view text, double room) const;

    // Returns the width of one line of UTF-8, plus a small margin.
    double width(std::string_view text) const;

    double line_height() const { return pixels * 1.32; }

    // Breaks a text into lines of at most `room`: after spaces, else after '-', '_' or '.', else
    // anywhere.
    std::vector<std::string> wrap(std::string_view text, double room) const;

    // Ends a text that is wider than `room` with "…".
    std::string elide(std::string_view text, double room) const;

    friend bool operator==(const Letters&, const Letters&) = default;
};

}  // namespace glasslog::gui
