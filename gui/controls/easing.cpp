#include "gui/controls/easing.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::gui {

double ease_in_out(double part) {
    part = std::clamp(part, 0.0, 1.0);
    return part * part * (3 - 2 * part);
}

// A glide is fastest at its start, so that it answers a gesture at once and can change its target
// without a pause.
double Easing::of(const std::string& name, double first, double target) {
    Glide& one = glides_.try_emplace(name, Glide{first, target, now_}).first->second;
    const double part = double((now_ - one.began).nanoseconds()) / double(glide.nanoseconds());
    const double rest = is_reduced ? 0 : std::max(1 - part, 0.0);
    const double reached = one.to + (one.from - one.to) * rest * rest * rest;
    if (target != one.to) one = {reached, target, now_};
    one.drawn = is_reduced ? target : reached;
    one.is_used = true;
    return one.drawn;
}

void Easing::end_frame() {
    std::erase_if(glides_, [](const auto& entry) { return !entry.second.is_used; });
    is_moving_ = false;
    for (auto& [name, one] : glides_) {
        one.is_used = false;
        if (one.drawn != one.to) is_moving_ = true;
    }
}

}  // namespace glasslog::gui
