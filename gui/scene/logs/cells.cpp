#include "gui/scene/logs/cells.hpp"

#include <algorithm>

namespace glasslog::gui {
namespace {

Look look_of(CellState state) {
    if (state == CellState::consumed) return Look::framed(Color::committed, 1, Color::consumed);
    if (state == CellState::committed) return Look::framed(Color::committed, 1, Color::committed);
    if (state == CellState::unknown) return Look::framed(Color::outline, 1, Color::paper);
    if (state == CellState::open) return Look::stroke(Color::committed, 1.4, Dash::dashed);
    if (state == CellState::aborted) return Look::framed(Color::secondary, 1, Color::grid);
    if (state == CellState::removed) return Look::stroke(Color::outline, 1, Dash::dotted);
    if (state == CellState::stored) return stored_look(Dash::dotted);
    Look look = Look::stroke(Color::trouble, 1.4, Dash::dashed);
    if (state == CellState::above) look = Look::stroke(Color::ink);
    if (state == CellState::above || state == CellState::torn) look.fill = Fill::hatched;
    look.color = state == CellState::above ? Color::outline : Color::trouble;
    return look;
}

// A diamond with a tick, or a hollow one with a cross.
void add_marker(Scene& scene, Box box, CellState state, const std::string& id) {
    const bool commits = state == CellState::commit_marker;
    const Point at = box.center();
    const Point x(box.width / 2, 0);
    const Point y(0, box.height / 2);
    scene.polygon(Polygon({at - y, at + x, at + y, at - x}),
                  Look::framed(Color::ink, 1.4, commits ? Color::ink : Color::paper),
                  id);
    const double r = std::min(box.width, box.height) * 0.17;
    const Look look = Look::stroke(commits ? Color::paper : Color::ink, 1.8);
    const Point low = commits ? at + Point(-r * 0.3, r) : at + Point(r, r);
    scene.line(at + Point(-r, commits ? 0 : -r), low, look);
    scene.line(commits ? low : at + Point(-r, r), at + Point(r, -r), look);
}

}  // namespace

Look stored_look(Dash dash) {
    Look look = Look::stroke(Color::quorum, 1.6, dash);
    look.corner = 7;
    return look;
}

void add_cell(
    Scene& scene, Box box, CellState state, const std::string& text, const std::string& id) {
    const Box inner = box.adjusted(1, 0, -1, 0);
    if (state == CellState::commit_marker || state == CellState::abort_marker)
        return add_marker(scene, inner, state, id);
    scene.rectangle(inner, Look::solid(Color::paper));
    if (state == CellState::lost) {
        const Look pale = Look::stroke(Color::trouble_pale, 1.2);
        scene.line(inner.top_left(), inner.bottom_right(), pale);
        scene.line(inner.bottom_left(), inner.top_right(), pale);
    }
    scene.rectangle(inner, look_of(state), id);
    if (state == CellState::aborted)
        scene.line(inner.bottom_left(), inner.top_right(), Look::stroke(Color::outline, 1.2));
    Color color = state == CellState::committed ? Color::paper : Color::ink;
    if (state == CellState::removed || state == CellState::stored) color = Color::secondary;
    const Letters letters = Letters::small(color).centred();
    if (state >= CellState::above && !text.empty()) {  // digits need a plain background
        const double half = std::min(letters.width(text) / 2, inner.width / 2 - 2);
        scene.rectangle({box.center().x - half, box.center().y - 7, 2 * half, 14},
                        Look::solid(Color::paper));
    }
    scene.text(box, text, letters);
}

void add_bracket(Scene& scene, double x, double top, double bottom) {
    const Look look = Look::stroke(Color::ink, sizes::leader_line);
    scene.line({x + 4, top - 1}, {x + 4, bottom + 1}, look);
    for (const double y : {top - 1, bottom + 1})
        scene.line({x - 1, y}, {x + 5, y}, look);
}

void add_position(Scene& scene, Point at, Color color, const std::string& text) {
    const Letters letters = Letters::small(Color::ink);
    const double width = letters.width(text);
    const double right = scene.size().width - 4;
    // A position can lie beyond the pane, such as that of a producer whose records were lost.
    const double end_max = std::min(at.x - 10, right);
    const double begin = at.x + 10 + width < right ? at.x + 10 : std::max(2.0, end_max - width);
    scene.polygon(pointer(at), Look::framed(Color::ink, 1, color));
    scene.text_at({begin, at.y + 6}, text, letters);
}

void explain_cells(Scene& scene, Legend& legend, const std::set<CellState>& states, Translator tr) {
    const std::string names[] = {tr("consumed"),
                                 tr("committed"),
                                 tr("unknown"),
                                 tr("open transaction"),
                                 tr("aborted"),
                                 tr("commit marker"),
                                 tr("abort marker"),
                                 tr("removed by compaction"),
                                 tr("only in the store"),
                                 tr("above the high watermark"),
                                 tr("uncertain"),
                                 tr("lost"),
                                 tr("torn")};
    for (const CellState state : states) {
        const Point at = legend.add(24, names[int(state)]);
        add_cell(scene, {at.x, at.y - 8, 20, 16}, state, {}, {});
    }
}

}  // namespace glasslog::gui
