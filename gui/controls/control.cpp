#include "gui/controls/control.hpp"

#include <algorithm>

namespace glasslog::gui {

const Control* control_at(const std::vector<Control>& controls, Point point, double radius) {
    const Control* nearest = nullptr;
    for (const Control& control : controls) {
        const Box& box = control.box;
        const double distance =
            std::hypot(std::max({box.left() - point.x, point.x - box.right(), 0.0}),
                       std::max({box.top() - point.y, point.y - box.bottom(), 0.0}));
        if (!control.takes_focus() || distance > radius) continue;
        radius = distance;
        nearest = &control;
    }
    return nearest;
}

}  // namespace glasslog::gui
