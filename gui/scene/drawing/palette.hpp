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

    // The colours above are those of the layout Debug. The stage and its screens use these.
    ground,  // behind everything on the stage
    area,    // a part of the ground that belongs together, such as a group
    card,
    well,    // a sunken part of a card
    track,   // behind options, and the rail of a slider
    raised,  // the chosen option
    edge,
    edge_strong,  // outlines fields, empty places and switches that are off
    wire,
    shadow,
    text,
    text_soft,
    accent,
    accent_pale,
    on_accent,  // also on `good` and `harm`
    harm,       // only for what is down, cut or lost
    harm_pale,
    good,
    warning,
    warning_bar,
    key_0,  // tiles, by their keys
    key_1,
    key_2,
    key_3,
    key_4,
    key_5,
    keyless,
    on_key,
    gold,  // a crown, and cheese
    gold_edge,
    tomato,
    leaf,
    band,  // the dark band with the sentence of a lesson
    band_raised,
    band_edge,
    on_band,
    band_good,
    band_harm,
};

// The projector's theme has darker texts and lines, for a bright room. Print is black, white and
// grey.
enum class Theme : std::uint8_t { light, dark, projector, print };

// Returns 0xRRGGBB.
std::uint32_t rgb_of(Color color, Theme theme);

}  // namespace glasslog::gui
