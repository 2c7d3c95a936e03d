#pragma once

// Draws records, and the captions, trays and boards of annotations. Each of the latter becomes a
// small Scene of its own, so a plan can read its size before it chooses a place for it.

#include "gui/controls/shapes.hpp"
#include "gui/controls/surface.hpp"
#include "gui/stage/model/stage_model.hpp"

namespace glasslog::gui::staging {

// A lower tile shows only its key.
inline constexpr double valued_tile_height_min = 38;

// The badge of a tile reaches this far above it.
inline constexpr double badge_overhang = 15;

// How a record looks, wherever it is.
struct TileFace {
    std::optional<Icon> icon = {};  // its topic may have one
    TileStyle style = TileStyle::solid;
    int pixels = type::pixels_min;
};

Color color_of(Tone tone);

// Returns "+5" for the tiles of a list that are not shown. A full list may have dropped more.
std::string hidden_tiles_text(std::size_t listed_count, std::size_t shown_count);

struct Sketcher {
    // Wraps the text in `room`. The result is only as wide as it must be.
    Scene caption(const Caption& words, double room) const;
    Scene caption(const TextRun& text, std::optional<Icon> icon, double room) const;

    // A caption on a plate, which stays readable above lines.
    Scene plate(const Caption& words, double room) const;

    // These are `width` wide. Trays stand side by side if they can.
    Scene tray(const Tray& content, double width) const;
    Scene trays(const std::vector<Tray>& contents, double width) const;
    Scene board(const Board& content, double width) const;

    // Returns the least width of a tile whose texts are whole.
    double width_of(const Chip& chip) const;

    // Returns the mark of the chip, with the badge of its key or value if it has no other.
    TileMark mark_of(const Chip& chip) const;

    void draw_chip(Scene& scene, Box box, const Chip& chip, const TileFace& face = {}) const;

    const StageModel& model;
    const Translator& tr;
    int pixels = 16;
    std::size_t chip_lines_max = 4;
    std::optional<Icon> chip_icon = {};  // in place of the keys in trays
};

// Adds a part below what the scene has, after a gap. An empty part adds nothing.
void stack(Scene& scene, Scene part, double gap, double x = 0);

// Puts the parts side by side, and begins a new line where `room` is used up.
Scene flow(std::vector<Scene> parts, double room, double gap = 10);

// Returns the texts of a sketch as one line, for screen readers.
std::string spoken(const Scene& sketch);

// Draws a sketch with its upper left corner at `at`, and lets screen readers read its texts.
Box add_sketch(Surface& surface, const std::string& id, const Scene& sketch, Point at);

}  // namespace glasslog::gui::staging
