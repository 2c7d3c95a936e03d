#include "gui/page/drawing.hpp"

#include "gui/scene/drawing/changes.hpp"
#include "gui/scene/drawing/strokes.hpp"

#include <algorithm>

namespace glasslog::page {
namespace {

using gui::Color;
using gui::Drawable;
using gui::Shape;

constexpr double pixel_max = 2;  // the painter rounds the boxes to whole pixels

// Writes the records of drawing.hpp.
class DrawingWriter {
public:
    explicit DrawingWriter(gui::Theme theme) : theme_(theme) {}

    Drawing write(const gui::Scene& scene, const std::vector<gui::Box>& boxes) {
        add(scene.size().width, scene.size().height, rgb(Color::paper), boxes.size());
        for (const gui::Box& box : boxes)
            add(box.x, box.y, box.width, box.height);
        for (const Drawable& drawable : scene.drawables()) {
            const gui::Box reach = gui::reach_of(drawable).grown(pixel_max);
            if (std::ranges::none_of(boxes,
                                     [&](const gui::Box& box) { return box.intersects(reach); }))
                continue;
            const gui::Look& look = drawable.look;
            if (drawable.shape == Shape::text) add_text(drawable);
            if (look.fill == gui::Fill::hatched) add_hatch(drawable);
            if (look.fill == gui::Fill::solid || look.line != Color::none) add_shape(drawable);
        }
        return std::move(out_);
    }

private:
    void add(auto... numbers) { (out_.numbers.push_back(static_cast<float>(numbers)), ...); }

    int rgb(Color color) const { return color == Color::none ? -1 : int(rgb_of(color, theme_)); }

    void add_text(const Drawable& drawable) {
        const gui::Letters& letters = drawable.letters;
        auto [text, origin] = gui::placed(drawable);
        std::ranges::replace(text, '\n', ' ');
        add(Shape::text,
            rgb(letters.color),
            letters.pixels,
            letters.weight == gui::Weight::bold,
            origin.x,
            origin.y);
        out_.texts += text + '\n';
    }

    void add_hatch(const Drawable& drawable) {
        const std::vector<gui::Line> lines = gui::hatch_of(drawable);
        add(Shape::line, -1, rgb(drawable.look.color), 1, gui::Dash::solid, lines.size());
        for (const auto& [from, to] : lines)
            add(from.x, from.y, to.x, to.y);
    }

    void add_shape(const Drawable& drawable) {
        const gui::Look& look = drawable.look;
        const int fill = look.fill == gui::Fill::solid ? rgb(look.color) : -1;
        add(drawable.shape, fill, rgb(look.line), look.width, look.dash);
        const gui::Box& box = drawable.box;
        if (drawable.shape == Shape::rectangle || drawable.shape == Shape::ellipse)
            return add(box.x, box.y, box.width, box.height, look.corner);
        add(drawable.shape == Shape::line ? 1 : drawable.points.size());
        for (const gui::Point point : drawable.points)
            add(point.x, point.y);
    }

    gui::Theme theme_;
    Drawing out_;
};

}  // namespace

Drawing drawing_of(const gui::Scene& scene, gui::Theme theme, const gui::Scene* before) {
    const gui::Box all{0, 0, scene.size().width, scene.size().height};
    return DrawingWriter(theme).write(
        scene,
        before == nullptr ? std::vector{all} : changed_boxes(*before, scene));
}

}  // namespace glasslog::page
