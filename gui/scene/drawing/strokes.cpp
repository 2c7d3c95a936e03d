#include "gui/scene/drawing/strokes.hpp"

#include <algorithm>

namespace glasslog::gui {

std::vector<Line> hatch_of(const Drawable& rectangle) {
    constexpr double step = 7;
    const Box box = rectangle.box.grown(-rectangle.look.corner * 0.3);
    std::vector<Line> lines;
    for (double along = step / 2; along < box.width + box.height; along += step) {
        const double down = std::min(along, box.height);
        const double right = std::min(along, box.width);
        lines.push_back(
            {{box.x + along - down, box.y + down}, {box.x + right, box.y + along - right}});
    }
    return lines;
}

PlacedText placed(const Drawable& text) {
    constexpr double baseline_shift = 0.35;  // from the middle of a line, in font sizes
    const Letters& letters = text.letters;
    const Point center = text.box.center();
    std::string shown = letters.elide(text.text, text.box.width);
    double x = text.box.x;
    if (letters.align == Align::centre) x = center.x - letters.width(shown) / 2 + 1;
    if (letters.align == Align::right) x = text.box.right() - letters.width(shown) + 2;
    return {std::move(shown), {x, center.y + letters.pixels * baseline_shift}};
}

}  // namespace glasslog::gui
