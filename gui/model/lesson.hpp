#pragma once

// Where a class is in a lesson, and what it has answered.

#include "gui/model/run.hpp"

#include <map>
#include <optional>
#include <vector>

namespace glasslog::gui {

// The answers to one question. votes: for each choice, as the teacher has counted them.
struct Answers {
    std::optional<std::size_t> prediction;
    std::vector<int> votes;
};

// By the English text of the question, so that all branches have the same answers.
using AnswerSheet = std::map<std::string, Answers>;

// The lesson at one moment. A question is shown from its stop to the end of the stop that reveals
// it, but not after a user has changed the run, which may then answer differently.
struct LessonState {
    const Stop* stop = nullptr;  // null before the first one
    std::size_t number = 0;      // this stop's number, from 1
    std::size_t count = 0;
    const Question* question = nullptr;
    bool is_revealed = false;
    bool has_stop_before_reveal = false;
    std::optional<Instant> reveal;  // when the answer comes; empty if this run ends before
};

LessonState lesson_at(const Run& run, Instant time);

}  // namespace glasslog::gui
