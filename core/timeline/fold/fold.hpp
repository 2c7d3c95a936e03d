#pragma once

// Computes snapshots from a trace: the next snapshot is apply(snapshot, event).

#include "core/timeline/snapshot/snapshot.hpp"

namespace glasslog::trace {

// Changes the snapshot by one event. A trace may begin in the middle of a run, so an event can
// contradict the snapshot; then the event is right. Events of unknown kinds change only the time
// and the count.
void apply(Snapshot& snapshot, const Event& event);

}  // namespace glasslog::trace
