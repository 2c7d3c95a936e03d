#pragma once

// The story that has led to an event, as the space-time diagram emphasizes it.

#include "gui/model/run.hpp"

#include <vector>

namespace glasslog::gui {

// All events are positions in Run::events(), ascending.
struct Causes {
    // The causes that the inspector lists, the acknowledgement of a lost record, and the event.
    std::vector<std::size_t> steps;

    // The sendings of the last messages that have led to these.
    std::vector<std::size_t> messages;
};

// Returns no steps if the run does not have the event. For a violation, an election and other
// symptoms it reads all earlier events, so keep the result.
Causes causes_of(const Run& run, trace::EventId event);

}  // namespace glasslog::gui
