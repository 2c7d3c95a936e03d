#pragma once

// The title, the sentence and the speaker's notes of each kind of slide.

#include "gui/app/lesson/lesson_run.hpp"
#include "gui/window/talk/storyboard.hpp"
#include "gui/workshop/text/script.hpp"
#include "gui/workshop/workshop.hpp"

namespace glasslog::gui::talk {

Slide stop_slide(const Narration& narration, const sim::Block& block, const Translator& tr);

// The notes explain the result. An unsolved exercise has its task there, and its offers as a quiz.
Slide result_slide(const LessonRun& run, const LessonRun::Result& result, const Translator& tr);

// Shows the cluster of a workshop before anything happens to it.
Slide opening_slide(const StageModel& model, const Translator& tr);

// Opens the film of the last gesture.
Slide slide_before_change(const Translator& tr);

Slide moment_slide(const Moment& moment, const Workshop& run, const Translator& tr);

// Returns nothing for a gesture that the stage announces as a Moment, such as a crash.
std::optional<Slide> gesture_slide(const workshop::Move& move,
                                   const Workshop& run,
                                   const Translator& tr);

// True if two gestures in a row need only one slide: a producer sends again, or a stepper, a slider
// or a bookmark moves on before its effect could be seen.
bool is_repeat(const workshop::Move& earlier, const workshop::Move& later);

}  // namespace glasslog::gui::talk
