#pragma once

// Reads the question of a lesson from its event.

#include "core/trace/kinds/lesson.hpp"
#include "gui/model/run.hpp"

namespace glasslog::gui {

inline Question question_of(const trace::kinds::Asked& asked) {
    constexpr std::size_t choices_max = 4;
    Question question{.text = {asked.en, asked.pt}, .right = std::size_t(asked.right)};
    const std::vector<std::string> portuguese = split(asked.choices_pt, '\n');
    for (const std::string& english : split(asked.choices_en, '\n')) {
        const std::size_t index = question.choices.size();
        if (index == choices_max) break;
        question.choices.push_back({english, index < portuguese.size() ? portuguese[index] : ""});
    }
    return question;
}

}  // namespace glasslog::gui
