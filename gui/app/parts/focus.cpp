#include "gui/app/parts/focus.hpp"

#include "gui/controls/shapes.hpp"

#include <algorithm>

namespace glasslog::gui {
namespace {

// Returns the index of the panel that has the control, or the number of panels.
std::size_t panel_with(const Frame& frame, const std::string& id) {
    const auto found = std::ranges::find_if(frame.panels, [&](const Panel& panel) {
        return std::ranges::count(panel.controls, id, &Control::id) > 0;
    });
    return std::size_t(found - frame.panels.begin());
}

// Prefers the place above the control, then the one below, and in a low bar the one beside it.
Box place_of_notice(Size size, Box control, Size panel) {
    constexpr double gap = 10;
    Box box = Box::around(control.center(), size);
    if (control.top() - gap - size.height >= 0)
        box.y = control.top() - gap - size.height;
    else if (control.bottom() + gap + size.height <= panel.height)
        box.y = control.bottom() + gap;
    else
        box.x = control.center().x > panel.width / 2 ? control.left() - gap - size.width
                                                     : control.right() + gap;
    box.x = std::max(std::min(box.x, panel.width - size.width - 8), 8.0);
    box.y = std::max(std::min(box.y, panel.height - size.height), 0.0);
    return box;
}

}  // namespace

const Control* find_control(const Frame& frame, const std::string& id) {
    for (const Panel& panel : frame.panels) {
        const auto found = std::ranges::find(panel.controls, id, &Control::id);
        if (found != panel.controls.end()) return &*found;
    }
    return nullptr;
}

std::string next_tab_stop(const Frame& frame, const std::string& id, int by) {
    std::vector<std::string> stops;
    for (const Panel& panel : frame.panels) {
        for (const Control& control : panel.controls) {
            if (control.takes_focus() && (control.is_tab_stop || control.id == id))
                stops.push_back(control.id);
        }
    }
    if (by < 0) std::ranges::reverse(stops);
    const auto found = std::ranges::find(stops, id);
    if (found != stops.end() && found + 1 != stops.end()) return found[1];
    return stops.empty() ? "" : stops.front();
}

std::string neighbour_of(const Frame& frame, const std::string& id, Key arrow) {
    constexpr double sideways_weight =
        3;  // a control in line is better than a nearer one beside it
    const Control* const from = find_control(frame, id);
    if (from == nullptr) return {};
    const bool is_level = arrow == Key::left || arrow == Key::right;
    const double sign = arrow == Key::left || arrow == Key::up ? -1 : 1;
    std::string nearest;
    double least = 1e9;
    for (const Control& control : frame.panels[panel_with(frame, id)].controls) {
        const Point way = control.box.center() - from->box.center();
        const double along = sign * (is_level ? way.x : way.y);
        const double distance = along + sideways_weight * std::abs(is_level ? way.y : way.x);
        if (!control.takes_focus() || along < 4 || distance >= least) continue;
        least = distance;
        nearest = control.id;
    }
    return nearest;
}

void draw_focus_ring(Frame& frame, const std::string& id) {
    const Control* const control = find_control(frame, id);
    if (control == nullptr || control->role == Role::field) return;
    Scene& scene = frame.panels[panel_with(frame, id)].scene;
    Look ring = Look::stroke(scene.background() == Color::band ? Color::on_band : Color::text, 2.5);
    ring.corner = control->corner + 3;
    scene.rectangle(control->box.grown(3.5), ring);
}

void draw_notice(Frame& frame, const std::string& id, const std::string& sentence, double opacity) {
    constexpr Letters letters{Color::card, 15, Weight::medium};
    const Control* const control = find_control(frame, id);
    Panel& panel = control != nullptr
                       ? frame.panels[panel_with(frame, id)]
                       : *std::ranges::max_element(frame.panels, {}, [](const Panel& one) {
                             return one.place.width * one.place.height;
                         });
    Scene& scene = panel.scene;
    const bool is_bar = scene.size().height < 120;
    const std::vector<std::string> lines = letters.wrap(
        sentence,
        std::min(scene.size().width - 48, is_bar || control == nullptr ? 700.0 : 320.0));
    Size size{0, double(lines.size()) * letters.line_height() + 16};
    for (const std::string& line : lines)
        size.width = std::max(size.width, letters.width(line) + 28);
    const Box box =
        place_of_notice(size,
                        control != nullptr ? control->box : Box{0, 0, scene.size().width, 0},
                        scene.size());
    const std::size_t first = scene.drawables().size();
    scene.rectangle(box, Look::solid(Color::text, 10), notice_id);
    for (std::size_t i = 0; i < lines.size(); ++i)
        scene.text({box.x + 14,
                    box.y + 8 + double(i) * letters.line_height(),
                    box.width - 20,
                    letters.line_height()},
                   lines[i],
                   letters,
                   notice_id);
    scene.fade(first, opacity);
}

}  // namespace glasslog::gui
