#pragma once

// The pane of a lesson: the sentence of the last stop, its question with the answers of the class,
// and the button that continues.

#include "gui/model/lesson.hpp"
#include "gui/scene/scene.hpp"

namespace glasslog::gui {

// The input of layout_lesson(). verdict: empty before the end of the run. offers: of an exercise.
struct LessonView {
    const Head& head;
    LessonState state;
    Answers answers;
    std::vector<std::string> offers;
    Bilingual suggestion;
    std::string verdict;
    bool is_verdict_bad = false;
    Bilingual reason;  // explains the verdict
    bool is_solved = false;
    bool is_playing = false;
    bool is_changed = false;  // by a fault of the user
    Size size;
    Translator tr;
};

// The texts are as large as the size permits. Votes are hidden until the answer is revealed. Ids:
// "choice:INDEX", "offer:INDEX", and "command:NAME" for buttons.
Scene layout_lesson(const LessonView& view);

// Returns "A" for 0, "B" for 1, and so on.
std::string choice_letter(std::size_t index);

}  // namespace glasslog::gui
