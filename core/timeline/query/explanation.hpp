#pragma once

// Explains an event in a few sentences, for `glasslog sim trace why`.

#include "core/timeline/snapshot/timeline.hpp"

#include <string>
#include <vector>

namespace glasslog::trace {

// An event in one sentence, without the full stop.
struct Incident {
    // An acknowledgement or a loss concerns the record that a failed check names.
    enum class Sort : std::uint8_t { fault, change, acknowledgement, loss };

    Instant time;
    EventId id;
    std::string sentence;
    Sort sort = Sort::change;
    bool begins_with_name = true;  // the name of a node keeps its case inside another sentence
};

// All faults, and the changes of the partition or group that the event is about, up to the event or
// to the loss of its record. The last one is the event itself, which the timeline must contain.
std::vector<Incident> incidents_up_to(const Timeline& timeline, EventId id);

// For a failed check, a truncation or an election: the last faults of the nodes involved, then the
// changes of the same partition or group. The trace does not record these links, because a timeout
// has no message as its cause, so they are only likely. For other events: the nearest recorded
// causes with the last message among them, and the appends that a high watermark or an
// acknowledgement has waited for. The timeline must contain the event.
std::string explanation_text(const Timeline& timeline, EventId id);

// The events that explanation_text() lists as causes, the earliest first.
std::vector<EventId> main_causes(const Timeline& timeline, EventId id);

}  // namespace glasslog::trace
