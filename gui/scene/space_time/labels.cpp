#include "gui/scene/space_time/labels.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

namespace glasslog::gui {
namespace {

constexpr double callout_height = 18;
constexpr double callout_padding = 6;
constexpr double callout_distance = 12;  // from the anchor
constexpr double arrow_label_height = 13;

}  // namespace

bool DiagramLabels::is_free(const Box& box) const {
    if (!area_.contains(box.top_left()) || !area_.contains(box.bottom_right())) return false;
    return std::ranges::none_of(taken_, [&box](const Box& other) { return other.intersects(box); });
}

void DiagramLabels::add(const Callout& callout) {
    const Letters letters{.color = callout.color == Color::accent ? Color::ink : callout.color,
                          .pixels = sizes::small,
                          .weight = callout.is_strong ? Weight::semibold : Weight::medium};
    const Point at = callout.anchor;
    for (const int rows : {0, 1, -1, 2, -2, 3, -3, 4, -4}) {
        if (std::abs(rows) > 1 && !callout.is_strong) return;
        const std::string text = rows == 0 || callout.number == 0
                                     ? callout.text
                                     : fmt::format("{} · {}", callout.number, callout.text);
        const double width = std::min(letters.width(text) + 2 * callout_padding, area_.width - 2);
        const double y = at.y - callout_height / 2 + rows * (callout_height + 2);
        for (const double x : {at.x + callout_distance, at.x - callout_distance - width}) {
            const double left = std::max(area_.x + 1, std::min(x, area_.right() - width - 1));
            const Box box(left, y, width, callout_height);
            if (is_free(box)) return draw(callout, box, letters, text);
        }
    }
}

void DiagramLabels::draw(const Callout& callout,
                         const Box& box,
                         const Letters& letters,
                         const std::string& text) {
    taken_.push_back(box);
    const Point nearest(std::clamp(callout.anchor.x, box.left(), box.right()),
                        std::clamp(callout.anchor.y, box.top(), box.bottom()));
    const Line leader{callout.anchor, nearest};
    if (callout.number == 0 && leader.length() > callout_distance + 1)
        scene_.line(leader.at(8 / leader.length()), nearest, Look::stroke(callout.color));
    const Color edge = callout.is_strong ? callout.color : Color::faint;
    scene_.rectangle(box, Look::framed(edge, 1, Color::paper, 5), callout.id);
    const Box inner = box.adjusted(callout_padding, 0, 1 - callout_padding, 0);
    scene_.text(inner, letters.elide(text, inner.width), letters);
}

void DiagramLabels::add_along(const Line& arrow, const std::string& text, const Letters& letters) {
    const double width = letters.width(text);
    const double run = std::abs(arrow.to.x - arrow.from.x);
    // A label lies close to the sender, where it is clear which arrow it belongs to.
    const double near_part = std::min(0.5, (width / 2 + 7) / std::max(run, 1.0));
    const double rise = std::min(12.0, std::abs(arrow.dy()) / std::max(run, 1.0) * width / 2);
    for (const double side : {-1.0, 1.0}) {
        for (const double part : {near_part, 1 - near_part}) {
            const Point center = arrow.at(part) + Point(0, side * (8 + rise));
            const Box box = Box::around(center, {width, arrow_label_height});
            if (!is_free(box.grown(1))) continue;
            taken_.push_back(box);
            const std::size_t backing = scene_.drawables().size();
            scene_.rectangle(box.adjusted(-1, 1, 0, -1), Look::solid(Color::paper, 3));
            scene_.fade(backing, 0.85);
            return scene_.text(box, text, letters);
        }
    }
}

}  // namespace glasslog::gui
