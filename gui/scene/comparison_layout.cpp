#include "gui/scene/comparison_layout.hpp"

#include "gui/model/text/sentences.hpp"
#include "gui/model/text/verdict.hpp"
#include "gui/scene/page_layout.hpp"

namespace glasslog::gui {
namespace {

constexpr double side_margin = 16;
constexpr double stacked_width_max = 600;
constexpr double head_height = 84;
constexpr double stacked_head_height = 46;  // without the first difference

Scene layout_side(View view, const Side& side, std::optional<std::size_t> difference, double top) {
    Scene scene(view.size);
    view.now = side.run.at(view.time);
    view.all = side.run.all();
    view.voters = side.run.elections().at(view.time);
    view.highlights.clear();
    Box line{side_margin, 4, view.size.width - 2 * side_margin, 22};
    const auto add_line = [&](const std::string& text, const Letters& letters) {
        scene.text(line, letters.elide(text, line.width), letters);
        line.y += line.height;
    };
    add_line(side.name, {.pixels = sizes::clock, .weight = Weight::bold});
    if (view.all.scenario->is_held) {
        const std::string text = outcome_text(side.run, view.tr);
        const bool is_bad = has_bad_outcome(side.run);
        const Letters letters{is_bad ? Color::trouble : Color::ink, sizes::title, Weight::bold};
        add_line(text, letters.fitted(text, line.width));
    }
    const bool has_room = top == head_height;
    if (has_room && difference && *difference < side.run.events().size()) {
        const std::string event = event_line(side.run.events()[*difference], view.all, view.tr);
        const Letters letters = Letters::small(Color::secondary);
        const std::string text = view.tr("First difference: %1", event);
        scene.paragraph(line.translated(0, 3), letters.elide(text, 1.6 * line.width), letters);
    } else if (has_room && !difference) {
        add_line(view.tr("The runs are equal."), Letters::small(Color::secondary));
    }
    view.size.height -= top;
    scene.add(layout_details(view, side.run), {0, top});
    return scene;
}

}  // namespace

Scene layout_comparison(const View& view, const Comparison& runs) {
    Scene scene(view.size);
    const auto [width, height] = view.size;
    const bool is_stacked = width <= stacked_width_max;
    const double top = is_stacked ? stacked_head_height : head_height;
    const Point second = is_stacked ? Point(0, height / 2) : Point(width / 2, 0);
    const View half = view.sized({width - second.x, height - second.y});
    const Point end = is_stacked ? Point(width, second.y) : Point(second.x, height);
    scene.add(layout_side(half, runs.left, runs.difference, top));
    scene.line(second, end, Look::stroke(Color::outline));
    scene.add(layout_side(half, runs.right, runs.difference, top), second);
    return scene;
}

double comparison_height(double width, double details) {
    return width <= stacked_width_max ? 2 * (stacked_head_height + details) : head_height + details;
}

}  // namespace glasslog::gui
