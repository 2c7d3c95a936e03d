#pragma once

// Helpers for tests of a Scene.

#include "core/timeline/snapshot/timeline.hpp"
#include "gui/scene/view.hpp"

#include <algorithm>
#include <string>

namespace glasslog::gui {

inline Instant at_ms(std::int64_t ms) {
    return Instant() + Duration::milliseconds(ms);
}

inline View view_at(const trace::Timeline& timeline, std::int64_t ms, Size size) {
    return {timeline.after(timeline.count_at(at_ms(ms))),
            timeline.after(timeline.events().size()),
            at_ms(ms),
            size};
}

// Empty without a drawable with that id.
inline Box box_of(const Scene& scene, const std::string& id) {
    return scene.box_of(id).value_or(Box());
}

// One line for each drawable with an id or a text, in order of drawing: "ellipse message:3 filled",
// "text 'b1'".
inline std::string describe(const Scene& scene) {
    const std::string shapes[] = {"rectangle", "ellipse", "polygon", "line"};
    std::vector<std::string> lines;
    for (const Drawable& drawable : scene.drawables()) {
        if (drawable.shape == Shape::text) {
            lines.push_back("text '" + drawable.text + "'");
        } else if (!drawable.id.empty()) {
            std::string line = shapes[int(drawable.shape)] + ' ' + drawable.id;
            if (drawable.look.fill == Fill::solid) line += " filled";
            if (drawable.look.fill == Fill::hatched) line += " hatched";
            if (drawable.look.dash != Dash::solid) line += " dashed";
            lines.push_back(line);
        }
    }
    return join(lines, "\n");
}

// The lines of describe() that contain `what`.
inline std::string lines_with(const Scene& scene, std::string_view what) {
    std::vector<std::string> lines = split(describe(scene), '\n');
    std::erase_if(lines, [&](const std::string& line) { return line.find(what) == line.npos; });
    return join(lines, "\n");
}

// The part of a text's box that has letters.
inline Box letters_of(const Drawable& drawable) {
    const double width = std::min(drawable.letters.width(drawable.text), drawable.box.width);
    Box out = Box::around(drawable.box.center(), {width - 2, double(drawable.letters.pixels)});
    if (drawable.letters.align == Align::left) out.x = drawable.box.x;
    if (drawable.letters.align == Align::right) out.x = drawable.box.right() - out.width;
    return out;
}

// One line for each text that is shortened, outside of the scene, or on top of another text.
inline std::string unreadable_texts(const Scene& scene) {
    std::vector<std::string> lines;
    std::vector<const Drawable*> earlier;
    const Box all{0, 0, scene.size().width, scene.size().height};
    for (const Drawable& one : scene.drawables()) {
        if (one.shape != Shape::text) continue;
        const Box box = letters_of(one);
        if (one.letters.elide(one.text, one.box.width) != one.text)
            lines.push_back(one.text + " is shortened");
        if (!all.contains(box.top_left()) || !all.contains(box.bottom_right()))
            lines.push_back(one.text + " is outside");
        for (const Drawable* other : earlier) {
            if (box.intersects(letters_of(*other)))
                lines.push_back(one.text + " covers " + other->text);
        }
        earlier.push_back(&one);
    }
    return join(lines, "\n");
}

}  // namespace glasslog::gui
