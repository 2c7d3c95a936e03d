#pragma once

// The top of a lesson: its place in the course, its steps, and the teacher's tools.

#include "gui/app/parts/composer.hpp"
#include "gui/controls/icons.hpp"

#include <vector>

namespace glasslog::gui {

struct LessonHeader {
    struct Tool {
        std::string id;
        Icon icon = Icon::menu;
        std::string text;
        std::function<void()> run;
        bool is_on = false;
    };

    std::string part = {};  // empty outside the course
    std::string title = {};
    std::function<void()> back = {};  // without it, there is no such button
    std::vector<std::string> steps = {};
    std::function<bool(std::size_t step)> is_secret = {};  // its name keeps its room, but is hidden
    std::size_t step = 0;
    std::function<void(std::size_t step)> go_to = {};
    std::vector<Tool> tools = {};  // a narrow window has only the last one
};

void add_lesson_header(Composer& composer, const LessonHeader& header);

}  // namespace glasslog::gui
