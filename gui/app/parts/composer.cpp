#include "gui/app/parts/composer.hpp"

#include <algorithm>

namespace glasslog::gui {

Box Composer::take_top(double height) {
    const Box taken{room_.x, room_.y, room_.width, height};
    room_ = room_.adjusted(0, height, 0, 0);
    return taken;
}

Box Composer::take_bottom(double height) {
    room_.height -= height;
    return {room_.x, room_.bottom(), room_.width, height};
}

Box Composer::take_right(double width) {
    room_.width -= width;
    return {room_.right(), room_.y, width, room_.height};
}

void Composer::add(Panel panel, Color background, const Draw& draw) {
    const Size size = panel.place.size();
    Surface surface = blank_;
    surface.scene = Scene(size, background);
    const double height = draw(surface, size);
    surface.scene.resize({size.width, std::max(size.height, height)});
    panel.scene = std::move(surface.scene);
    panel.controls = std::move(surface.controls);
    panels_.push_back(std::move(panel));
}

std::vector<Panel> Composer::finish() {
    std::ranges::sort(panels_, {}, [](const Panel& one) {
        return std::pair(one.place.y, one.place.x);
    });
    return std::move(panels_);
}

void draw_rule(Scene& scene, Box box) {
    scene.rectangle(box, Look::solid(Color::edge));
}

}  // namespace glasslog::gui
