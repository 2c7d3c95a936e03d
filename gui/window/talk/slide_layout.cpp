#include "gui/window/talk/slide_layout.hpp"

#include "gui/stage/layout/stage_layout.hpp"

#include <algorithm>

namespace glasslog::gui::talk {

// A lesson has the room that it has on the screen. A workshop has no questions, and more to show.
Box stage_place(const Storyboard& run) {
    return {0, 68, slide_extent.width, run.is_lesson ? 470.0 : 590.0};
}

Box band_place(const Storyboard& run) {
    const double top = stage_place(run).bottom();
    return {0, top, slide_extent.width, slide_extent.height - top};
}

Scene StageCamera::next_frame(const StageModel& model, const std::vector<std::string>& highlights) {
    const Size size = stage_place(run_).size();
    const StageActions actions{
        .refusal_of = [](const Gesture&) { return std::optional<Phrase>(); }};
    StageView view{.layer = run_.layer, .highlights = highlights};
    Surface surface{.scene = Scene(size, Color::ground), .tr = tr_, .easing = easing_};
    easing_.advance(frame_time);
    const double bottom =
        lay_out_stage(surface, {0, 0, size.width, size.height}, model, view, actions);
    easing_.end_frame();
    surface.scene.resize({size.width, bottom});

    std::vector<std::string> names;
    for (const Control& control : surface.controls) {
        if (!control.is_tab_stop) continue;
        names.push_back(control.value.empty() ? control.name : control.name + ": " + control.value);
    }
    description_ = join(names, "; ");
    return std::move(surface.scene);
}

Scene StageCamera::still(const Slide& slide) {
    StageModel calm = slide.stage;
    calm.flights.clear();
    calm.moment = slide.moment;
    next_frame(calm, slide.highlights);
    easing_.advance(Easing::glide);
    return next_frame(calm, slide.highlights);
}

QTransform fitting(Size scene, Box box) {
    const double scale = std::min(box.width / scene.width, box.height / scene.height);
    const Box place = Box::around(box.center(), {scene.width * scale, scene.height * scale});
    return QTransform::fromTranslate(place.x, place.y).scale(scale, scale);
}

std::vector<Box> progress_dots(const Storyboard& run, std::size_t index) {
    constexpr std::size_t dots_max = 10;
    constexpr double pitch = 24;
    const std::size_t count = run.slides.size();
    if (count < 2 || count > dots_max) return {};
    std::vector<Box> dots;
    for (std::size_t i = 0; i < count; ++i) {
        const double size = i == index ? 16 : 10;
        const double x = slide_extent.width - slide_margin - pitch * double(count - 1 - i);
        dots.push_back(Box::around({x, 36}, {size, size}));
    }
    return dots;
}

}  // namespace glasslog::gui::talk
