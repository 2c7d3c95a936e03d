#pragma once

// The blanks of a hand-out: values that a student reads from a picture.

#include "gui/model/run.hpp"

#include <string>
#include <vector>

namespace glasslog::gui {

// A task is fair only if the picture has the object `id` (of objects.hpp) and the text `evidence`.
struct ReadingTask {
    std::string name;
    std::string answer;
    std::string id;
    std::string evidence;
    bool is_inside = false;  // the text must be in the shape of the object
};

// The tasks about this moment, those about highlighted objects first. A lesson gets only tasks
// whose terms occur in its own sentences.
std::vector<ReadingTask> reading_tasks(const Run& run,
                                       const trace::Snapshot& now,
                                       const std::vector<std::string>& highlights,
                                       Translator tr);

}  // namespace glasslog::gui
