#include "gui/page/input.hpp"

#include "core/base/text/json.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::page {
namespace {

constexpr double finger_pixels = 44;

bool is_easy_to_touch(const gui::Control& control) {
    return std::min(control.box.width, control.box.height) > finger_pixels;
}

}  // namespace

std::optional<gui::Key> key_named(std::string_view name) {
    using enum gui::Key;
    constexpr std::pair<std::string_view, gui::Key> keys[] = {{"Enter", enter},
                                                              {" ", space},
                                                              {"Escape", escape},
                                                              {"ArrowLeft", left},
                                                              {"ArrowRight", right},
                                                              {"ArrowUp", up},
                                                              {"ArrowDown", down},
                                                              {"PageDown", forward},
                                                              {"PageUp", backward},
                                                              {"q", invite},
                                                              {"Control+z", undo},
                                                              {"Control+Shift+z", redo},
                                                              {"Control+y", redo},
                                                              {"Control+s", save}};
    for (const auto& [known, key] : keys) {
        if (known == name) return key;
    }
    return std::nullopt;
}

const gui::Control* aimed_at(const std::vector<gui::Control>& controls,
                             gui::Point point,
                             double radius) {
    const gui::Control* const hit = control_at(controls, point, radius);
    if (hit == nullptr || !is_easy_to_touch(*hit)) return hit;

    // Those before it in the list may be covered by it.
    std::vector<gui::Control> on_top(controls.begin() + (hit - controls.data()), controls.end());
    std::erase_if(on_top, [&](const gui::Control& control) {
        return is_easy_to_touch(control) || !hit->box.intersects(control.box);
    });
    const gui::Control* const small = control_at(on_top, point, radius);
    return small == nullptr ? hit : &*std::ranges::find(controls, small->id, &gui::Control::id);
}

std::vector<gui::CourseEntry> course_in(std::string_view json) {
    JsonMembers all = parse_json_object(json).value_or(JsonMembers());
    std::vector<gui::CourseEntry> course;
    for (JsonMembers& entry : all.arrays_of_objects["entries"]) {
        auto& texts = entry.strings;
        const auto number = [&](const char* key) { return int(entry.integer(key).value_or(0)); };
        course.push_back({.name = texts["name"],
                          .title = {texts["title"], texts["title_pt"]},
                          .about = {texts["about"], texts["about_pt"]},
                          .part = number("session"),
                          .position = number("position"),
                          .minutes = number("minutes"),
                          .is_exercise = texts["kind"] == "exercise",
                          .is_staged = number("is_staged") != 0});
    }
    return course;
}

}  // namespace glasslog::page
