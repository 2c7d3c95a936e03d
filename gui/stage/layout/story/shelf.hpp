#pragma once

// One log of a lesson, with everything around its tiles. Each kind of mark has its own line, so
// none covers another.
//
//     topic orders      [bookmark]        the label, unless it stands at the left, and the flags
//       0     1     2   │  3              offsets, and badges
//     [ana] [bia] [eva] │[gil]  a remark
//     └─ a span ──┘                       as many lanes of notes as it takes

#include "gui/stage/layout/drawing/canvas.hpp"
#include "gui/stage/layout/story/portraits.hpp"

#include <map>

namespace glasslog::gui::staging::story {

// What is drawn at an offset.
struct Slot {
    Chip chip;
    std::optional<RecordId> record = {};  // if it can be selected
    TileState state = TileState::readable;
    bool is_new = false;
};

struct Note {
    enum class Kind : std::uint8_t {
        span,
        boundary,
        remark,  // a span that may stand after the last tile, to save a lane
        aside,   // a remark that is left out if it would need another lane
    };

    Kind kind = Kind::span;
    Span span;
    Scene text = Scene();
};

struct Shelf {
    Shelf(const Script& script, const StageBroker& owner, const RowPlan& planned, double width);

    const StageBroker* broker;
    RowPlan row;
    bool is_thin;  // a follower among other logs has low tiles, and no offsets
    bool has_badges = false;
    double tile_width_min = 40;
    std::map<Offset, Slot> slots;
    std::vector<Note> notes;
    Scene label_above;
    Scene label_beside;

    // The offsets that must be shown. They are widened to those of all replicas, which are aligned.
    Offset start;
    Offset end;
};

// The measures that all shelves of a stage share.
struct ShelfStyle {
    bool has_labels_above = false;
    bool is_tight = false;  // bookmarks are pennants, and no lane is kept free
    double indent = 0;      // from the left of a shelf to its tiles
    double strip_width = 0;
    Size tile = {};
    double pitch = 0;
    int place_count = 1;
};

// The geometry of a shelf in a style.
struct ShelfFit {
    ShelfFit(const Shelf& shelf, const ShelfStyle& style);

    double height() const { return above + tile_height + below; }

    Offset first;     // the oldest that is visible
    double stub = 0;  // the room before it, for the number of hidden records
    double above = 0;
    double tile_height = 0;
    double below = 0;

    // These are relative to the upper left corner of the strip. A note that is left out is empty.
    Box flag_line;
    std::vector<Box> notes;
};

void draw_shelf(const Canvas& canvas,
                const Shelf& shelf,
                const ShelfStyle& style,
                const RowPlan& row);

}  // namespace glasslog::gui::staging::story
