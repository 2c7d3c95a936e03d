#pragma once

// Drafts a scenario from the trace of a real cluster, for `glasslog sim trace import`.

#include "core/trace/event.hpp"

#include <optional>
#include <span>
#include <string>

namespace glasslog::sim {

// The text has the servers and topics of the trace, a producer with the mean rate and size of each
// topic, and the crashes, stops, pauses, restarts and faults of links at their times. Empty if no
// broker has started in the trace.
std::optional<std::string> draft_scenario(std::span<const trace::Event> events);

}  // namespace glasslog::sim
