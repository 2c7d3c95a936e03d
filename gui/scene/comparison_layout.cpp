#include "gui/scene/comparison_layout.hpp"

#include "gui/model/sentences.hpp"
#include "gui/model/verdict.hpp"
#include "gui/scene/page_layout.hpp"

namespace glasslog::gui {
namespace {

constexpr double side_margin = 16;
constexpr double side_head_height = 84;

Scene layout_side(View view, const Side& side, std::optional<std::size_t> difference) {
    Scene scene(view.size);
    view.now = side.run.at(view.time);
    view.all = side.run.all();
    view.highlights.clear();
    Box line{side_margin, 4, view.size.width - 2 * side_margin, 22};
    const auto add_line = [&](const std::string& text, const Letters& letters) {
        scene.text(line, letters.elide(text, line.width), letters);
        line.y += line.height;
    };
    add_line(side.name, {.pixels = sizes::clock, .is_bold = true});
    if (view.all.scenario->is_held) {
        const std::string text = outcome_text(side.run, view.tr);
        const bool is_bad = text.starts_with("✕");
        const Letters letters{is_bad ? Color::trouble : Color::ink, sizes::title, true};
        add_line(text, letters.fitted(text, line.width));
    }
    if (difference && *difference < side.run.events().size()) {
        const std::string event = event_line(side.run.events()[*difference], view.all, view.tr);
        const Letters letters = Letters::small(Color::secondary);
        const std::string text = view.tr("First difference: %1", event);
        scene.paragraph(line.translated(0, 3), letters.elide(text, 1.6 * line.width), letters);
    } else if (!difference) {
        add_line(view.tr("The runs are equal."), Letters::small(Color::secondary));
    }
    view.size.height -= side_head_height;
    scene.add(layout_details(view, side.run), {0, side_head_height});
    return scene;
}

}  // namespace

Scene layout_comparison(const View& view, const Comparison& runs) {
    Scene scene(view.size);
    const double middle = view.size.width / 2;
    const View half = view.sized({middle, view.size.height});
    scene.add(layout_side(half, runs.left, runs.difference));
    scene.line({middle, 6}, {middle, view.size.height - 6}, Look::stroke(Color::outline));
    scene.add(layout_side(half, runs.right, runs.difference), {middle, 0});
    return scene;
}

}  // namespace glasslog::gui
