#pragma once

// Why an event happened: its causes, the causes of these, and so on.

#include "core/timeline/snapshot/timeline.hpp"

#include <cstddef>
#include <string>
#include <vector>

namespace glasslog::trace {

// `depth` is 0 for the event itself, 1 for its causes, and so on. With `is_second`, the event is
// the waiting request that the event at the previous depth has completed.
struct Reason {
    std::size_t position = 0;  // in Timeline::events()
    std::size_t depth = 0;
    bool is_second = false;

    friend bool operator==(const Reason&, const Reason&) = default;
};

// The event, then its causes, nearest first, each event once, at most `max`. Empty when no event
// has this id.
std::vector<Reason> why(const Timeline& timeline, EventId id, std::size_t max = 64);

// Returns the result of why() as text, one line for each event, for `glasslog sim trace why --all`.
// If no event has this id, one line reports that.
std::string why_text(const Timeline& timeline, EventId id, std::size_t max = 64);

}  // namespace glasslog::trace
