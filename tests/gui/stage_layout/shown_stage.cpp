#include "tests/gui/stage_layout/shown_stage.hpp"

#include "tests/gui/describe.hpp"

#include <gtest/gtest.h>

#include <set>

namespace glasslog::gui {

ShownStage::ShownStage(StageModel shown, Tools tools, Size size, Layer layer)
    : model(std::move(shown)), view{.tools = tools, .layer = layer}, room(size) {}

ShownStage& ShownStage::show_after(Duration elapsed) {
    easing.advance(elapsed);
    Surface surface{Scene(room, view.tools == Tools::playful ? Color::area : Color::ground),
                    {},
                    tr,
                    easing};
    const StageActions actions{[this](const Gesture& gesture) { gestures.push_back(gesture); },
                               refusal_of,
                               [this](const Part& part) { opened_settings.push_back(part); }};
    const double bottom =
        lay_out_stage(surface, {0, 0, room.width, room.height}, model, view, actions);
    easing.end_frame();
    scene = std::move(surface.scene);
    scene.resize({room.width, bottom});
    controls = std::move(surface.controls);
    return *this;
}

bool ShownStage::has(const std::string& id) const {
    return std::ranges::count(controls, id, &Control::id) > 0;
}

Control ShownStage::control(const std::string& id) const {
    const auto found = std::ranges::find(controls, id, &Control::id);
    if (found != controls.end()) return *found;
    ADD_FAILURE() << "there is no control " << id;
    return {};
}

std::string ShownStage::flaws() const {
    const Box all = Box{0, 0, scene.size().width, scene.size().height}.grown(0.5);
    const auto is_inside = [&](Box box) {
        return all.contains(box.top_left()) && all.contains(box.bottom_right());
    };
    Scene still(scene.size());
    std::string flaws;
    for (const Drawable& one : scene.drawables()) {
        if (one.box.x < all.x || one.box.right() > all.right()) flaws += "a shape is outside\n";
        if (one.shape != Shape::text) continue;
        if (one.letters.pixels < type::pixels_min) flaws += one.text + " is too small\n";
        if (one.id != "flight") still.text(one.box, one.text, one.letters);
    }
    std::set<std::string> ids;
    for (auto one = controls.begin(); one != controls.end(); ++one) {
        if (!ids.insert(one->id).second) flaws += one->id + " is there twice\n";
        if (one->name.empty()) flaws += one->id + " has no name\n";
        if (!one->takes_focus()) continue;
        if (!is_inside(one->box) || one->box.empty()) flaws += one->id + " is outside\n";
        const Box inner = one->box.grown(-0.01);
        for (auto other = controls.begin(); other != one; ++other) {
            if (inner.intersects(other->box) && other->takes_focus())
                flaws += one->id + " overlaps " + other->id + "\n";
        }
    }
    return flaws + unreadable_texts(still);
}

}  // namespace glasslog::gui
