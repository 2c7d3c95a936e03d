#pragma once

// Cells of records in the lanes of partitions.

#include "gui/model/text/language.hpp"
#include "gui/scene/map/marks.hpp"
#include "gui/scene/scene.hpp"

#include <cstdint>
#include <set>

namespace glasslog::gui {

// `open` and `aborted` are records of such a transaction. Compaction has `removed` a record, and a
// `stored` one is only in the store.
enum class CellState : std::uint8_t {
    consumed,
    committed,
    unknown,
    open,
    aborted,
    commit_marker,
    abort_marker,
    removed,
    stored,
    above,
    unsure,
    lost,
    torn,
};

// The round outline of what is in the store.
Look stored_look(Dash dash);

void add_cell(
    Scene& scene, Box box, CellState state, const std::string& text, const std::string& id);

// The bracket at the end of a log.
void add_bracket(Scene& scene, double x, double top, double bottom);

// A triangle for the offset that a client has reached, and its text on the side that has
// room.
void add_position(Scene& scene, Point at, Color color, const std::string& text);

void explain_cells(Scene& scene, Legend& legend, const std::set<CellState>& states, Translator tr);

}  // namespace glasslog::gui
