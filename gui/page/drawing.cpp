#include "gui/page/drawing.hpp"

#include "gui/scene/drawing/changes.hpp"
#include "gui/scene/drawing/strokes.hpp"

#include <algorithm>
#include <utility>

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
        add(scene.size().width, scene.size().height, rgb(scene.background()), boxes.size());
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

    // A browser ignores an opacity that is out of range, and would keep the previous one.
    void begin(Shape shape, const Drawable& drawable) {
        add(shape, std::clamp(drawable.opacity, 0.0, 1.0));
    }

    void add_text(const Drawable& drawable) {
        const gui::Letters& letters = drawable.letters;
        auto [text, origin] = gui::placed(drawable);
        std::ranges::replace(text, '\n', ' ');
        begin(Shape::text, drawable);
        add(rgb(letters.color), letters.pixels, letters.weight, origin.x, origin.y);
        out_.texts += text + '\n';
    }

    void add_hatch(const Drawable& drawable) {
        const std::vector<gui::Line> lines = gui::hatch_of(drawable);
        begin(Shape::line, drawable);
        add(-1, rgb(drawable.look.color), 1, gui::Dash::solid, lines.size());
        for (const auto& [from, to] : lines)
            add(from.x, from.y, to.x, to.y);
    }

    void add_shape(const Drawable& drawable) {
        const gui::Look& look = drawable.look;
        const int fill = look.fill == gui::Fill::solid ? rgb(look.color) : -1;
        begin(drawable.shape, drawable);
        add(fill, rgb(look.line), look.width, look.dash);
        const gui::Box& box = drawable.box;
        if (drawable.shape == Shape::rectangle || drawable.shape == Shape::ellipse)
            return add(box.x, box.y, box.width, box.height, look.corner);
        if (drawable.shape == Shape::path) {
            out_.texts += drawable.text + '\n';
            return add(box.center().x, box.center().y, box.width / gui::path_units);
        }
        if (drawable.shape == Shape::line) add(1);
        if (drawable.shape == Shape::polygon) add(drawable.points.size());
        for (const gui::Point point : drawable.points)
            add(point.x, point.y);
    }

    gui::Theme theme_;
    Drawing out_;
};

}  // namespace

Drawing drawing_of(const gui::Scene& scene, gui::Theme theme) {
    return DrawingWriter(theme).write(scene, {{0, 0, scene.size().width, scene.size().height}});
}

const Drawing* Picture::show(const gui::Scene& scene,
                             gui::Theme theme,
                             gui::Box part,
                             Canvas canvas) {
    const bool is_kept = canvas == Canvas::kept && theme == theme_ && part == part_ &&
                         scene.size() == scene_.size() && scene.background() == scene_.background();
    std::vector<gui::Box> boxes = is_kept ? changed_boxes(scene_, scene) : std::vector{part};
    if (boxes.empty()) return nullptr;
    scene_ = scene;
    theme_ = theme;
    part_ = part;
    std::erase_if(boxes, [&](const gui::Box& box) { return !box.intersects(part); });
    if (boxes.empty()) return nullptr;
    drawing_ = DrawingWriter(theme).write(scene, boxes);
    return &drawing_;
}

}  // namespace glasslog::page
