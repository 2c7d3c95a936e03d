#include "gui/model/lesson.hpp"

#include <algorithm>

namespace glasslog::gui {

LessonState lesson_at(const Run& run, Instant time) {
    const std::vector<Stop>& stops = run.stops();
    LessonState state{.number = run.stop_count_at(time), .count = stops.size()};
    if (state.number == 0) return state;
    state.stop = &stops[state.number - 1];
    if (time >= run.head().changed_at) return state;
    auto asked = stops.begin() + std::ptrdiff_t(state.number) - 1;
    while (asked != stops.begin() && !asked->question)
        --asked;
    if (!asked->question) return state;
    const auto reveal = std::ranges::find_if(asked + 1, stops.end(), &Stop::reveals);
    if (reveal != stops.end() && reveal->time < state.stop->time) return state;
    state.question = &*asked->question;
    if (reveal != stops.end()) state.reveal = reveal->time;
    state.has_stop_before_reveal =
        state.reveal && reveal > stops.begin() + std::ptrdiff_t(state.number);
    state.is_revealed = state.reveal == state.stop->time;
    return state;
}

}  // namespace glasslog::gui
