#pragma once

// What makes the picture of a stop hard to read. The rules see only shapes, as a student does, so
// they hold for every layout. Each returns one line for each flaw.

#include "gui/scene/scene.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

namespace glasslog::gui::rules {

using Flaws = std::vector<std::string>;

inline bool encloses(Box outer, Box inner) {
    return outer.grown(1).contains(inner.top_left()) &&
           outer.grown(1).contains(inner.bottom_right());
}

inline bool is_text(const Drawable& one) {
    return one.shape == Shape::text && !one.text.empty() && one.opacity > 0;
}

// True for a card, a tile or a badge, but not for its shadow.
inline bool is_plate(const Drawable& one) {
    return (one.shape == Shape::rectangle || one.shape == Shape::ellipse) &&
           one.look.fill == Fill::solid && one.look.color != Color::shadow && one.opacity > 0.2;
}

// Returns what a drawable really covers. Letters, icons and circles do not fill their boxes.
inline Box ink_of(const Drawable& one) {
    if (one.shape == Shape::path || one.shape == Shape::ellipse)
        return one.box.grown(-0.14 * std::min(one.box.width, one.box.height));
    if (one.shape != Shape::text) return one.box;
    const double width = std::min(one.letters.width(one.text), one.box.width) - 3;
    Box ink = Box::around(one.box.center(), {width, one.letters.pixels * 0.75});
    if (one.letters.align == Align::left) ink.x = one.box.x;
    if (one.letters.align == Align::right) ink.x = one.box.right() - width;
    return ink;
}

inline std::string label_of(const Drawable& one) {
    if (one.shape == Shape::text) return "'" + one.text + "'";
    const char* const noun = one.shape == Shape::path    ? "icon"
                             : one.shape == Shape::curve ? "wire"
                                                         : "shape";
    return fmt::format("the {} at {:.0f},{:.0f}", noun, one.box.x, one.box.y);
}

inline bool touches(const Drawable& one, Box ink) {
    if (!one.box.grown(1).intersects(ink)) return false;
    if (one.shape != Shape::curve)
        return (is_plate(one) || one.shape == Shape::path) && ink_of(one).intersects(ink);
    const Curve wire{one.points[0], one.points[1], one.points[2], one.points[3]};
    for (int step = 0; step <= 100; ++step) {
        if (ink.contains(wire.at(step / 100.0))) return true;
    }
    return false;
}

// A text stands on the last plate that encloses it. Nothing above that plate may touch it.
inline Flaws covered_texts(const Scene& picture) {
    const std::vector<Drawable>& all = picture.drawables();
    Flaws flaws;
    for (std::size_t text = 0; text < all.size(); ++text) {
        if (!is_text(all[text])) continue;
        const Box ink = ink_of(all[text]);
        std::size_t first = text;
        while (first > 0 && !(is_plate(all[first - 1]) && encloses(all[first - 1].box, ink)))
            --first;
        for (std::size_t i = first; i < all.size(); ++i) {
            const bool is_later_text = i > text && is_text(all[i]) && all[i].box.intersects(ink);
            if (is_later_text ? ink_of(all[i]).intersects(ink) : touches(all[i], ink))
                flaws.push_back(label_of(all[i]) + " overlaps " + label_of(all[text]));
        }
    }
    return flaws;
}

// Cards and tiles may lie within each other. Only a badge, which is lower, may straddle an edge.
inline Flaws colliding_plates(const Scene& picture) {
    constexpr double badge_height_max = 30;
    std::vector<const Drawable*> plates;
    Flaws flaws;
    for (const Drawable& one : picture.drawables()) {
        if (!is_plate(one) || one.shape != Shape::rectangle) continue;
        if (std::min(one.box.width, one.box.height) <= badge_height_max) continue;
        for (const Drawable* const below : plates) {
            if (one.box.grown(-1).intersects(below->box) && !encloses(below->box, one.box))
                flaws.push_back(label_of(one) + " overlaps " + label_of(*below));
        }
        plates.push_back(&one);
    }
    return flaws;
}

inline Flaws cut_marks(const Scene& picture, Size room) {
    if (picture.size().height > room.height + 0.5)
        return {
            fmt::format("the stage scrolls by {:.0f} pixels", picture.size().height - room.height)};
    Flaws flaws;
    for (const Drawable& one : picture.drawables()) {
        const bool is_mark = is_text(one) || is_plate(one) || one.shape == Shape::path;
        if (is_mark && !encloses({0, 0, room.width, room.height}, ink_of(one)))
            flaws.push_back(label_of(one) + " is outside");
        if (!is_text(one)) continue;
        const std::string shown = one.letters.elide(one.text, one.box.width);
        if (shown.ends_with("…") && shown != "…") flaws.push_back(label_of(one) + " is cut");
        if (one.letters.pixels < 14) flaws.push_back(label_of(one) + " is too small");
    }
    return flaws;
}

// Returns the longest part of a length that none of the ranges covers, in percent.
inline double widest_gap(std::vector<std::pair<double, double>> ranges, double length) {
    ranges.emplace_back(length, length);
    std::ranges::sort(ranges);
    double covered = 0;
    double widest = 0;
    for (const auto& [from, to] : ranges) {
        widest = std::max(widest, from - covered);
        covered = std::max(covered, to);
    }
    return 100 * widest / length;
}

// A large card is blank where nothing is on it, and a wire does not fill a band.
inline Flaws blank_bands(const Scene& picture) {
    const Size room = picture.size();
    std::vector<std::pair<double, double>> rows;
    std::vector<std::pair<double, double>> columns;
    for (const Drawable& one : picture.drawables()) {
        if (one.shape == Shape::curve || one.box.height > room.height / 4) continue;
        const Box ink = ink_of(one);
        rows.emplace_back(ink.top(), ink.bottom());
        columns.emplace_back(ink.left(), ink.right());
    }
    Flaws flaws;
    if (const double gap = widest_gap(rows, room.height); gap > 25)
        flaws.push_back(fmt::format("a blank band has {:.0f} % of the height", gap));
    if (const double gap = widest_gap(columns, room.width); gap > 25)
        flaws.push_back(fmt::format("a blank band has {:.0f} % of the width", gap));
    return flaws;
}

inline Flaws layout_flaws(const Scene& picture, Size room) {
    Flaws all = cut_marks(picture, room);
    for (const Flaws& some :
         {covered_texts(picture), colliding_plates(picture), blank_bands(picture)})
        all.insert(all.end(), some.begin(), some.end());
    return all;
}

}  // namespace glasslog::gui::rules
