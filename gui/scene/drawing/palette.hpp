#pragma once

// The colours of all pictures. A Scene names only their roles; a theme gives them values. Shape,
// hatch, dash or text always repeat what a colour means. tests/gui/scene/drawing/palette_test.cpp
// measures contrasts, and distances under three kinds of colour blindness.

#include <cstdint>

namespace glasslog::gui {

enum class Color : std::uint8_t {
    none,
    paper,  // also of digits on `committed`
    panel,
    ink,
    secondary,
    outline,
    faint,  // links between servers
    grid,
    produce,       // circle
    cure,          // triangle: replication, and the end of a fault
    consume,       // square, with an ink outline
    quorum,        // hexagon, diamond: voters, their log, elections
    trouble,       // X, dash, hatch: lost, down, violated
    trouble_pale,  // behind text
    committed,     // records, solid
    consumed,      // records, pale with an outline
    leading,       // in the hexagon of the leader
    epoch_0,       // for cells; dotted lines and names mark epochs too
    epoch_1,
    epoch_2,
    epoch_3,
    owning,  // a member with partitions; a committed offset
    halo,    // behind what is selected
    ring,    // around what a lesson highlights
};

// The projector's theme has darker texts and lines, for a bright room. Print is black, white and
// grey.
enum class Theme : std::uint8_t { light, dark, projector, print };

// Returns 0xRRGGBB.
std::uint32_t rgb_of(Color color, Theme theme);

}  // namespace glasslog::gui
