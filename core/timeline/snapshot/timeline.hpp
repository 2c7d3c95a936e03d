#pragma once

// The events of a run with a snapshot every 1024 events, so that any moment can be shown quickly.
// Snapshots with more than 1024 entries are that many events apart.

#include "core/timeline/snapshot/snapshot.hpp"

#include <cstddef>
#include <optional>
#include <utility>
#include <vector>

namespace glasslog::trace {

// All events of a run in order of (time, arrival), and the snapshot after each of them.
class Timeline {
public:
    // Adds events. Events that are earlier than the last one (from the block of another reactor)
    // are inserted in order, and the snapshots after them are computed again, so append many events
    // at once. Returns false, and appends nothing, if there would be more than events_max events.
    [[nodiscard]] bool append(std::vector<Event> batch);
    [[nodiscard]] bool append(Event event);

    const std::vector<Event>& events() const { return events_; }

    // Returns the snapshot after the first `count` events, where 0 <= count <= events().size().
    Snapshot after(std::size_t count) const;

    // Events with time <= `when`.
    std::size_t count_at(Instant when) const;

    // Index of an event; empty when no event has that id.
    std::optional<std::size_t> find(EventId id) const;

    static constexpr std::size_t keyframe_events = 1024;
    static constexpr std::size_t events_max = 4'000'000;

private:
    void fold_from(std::size_t position);

    std::vector<Event> events_;
    std::vector<Snapshot> keyframes_;                 // by event_count; the first is empty
    Snapshot tip_;                                    // after all events
    std::vector<std::pair<EventId, Instant>> times_;  // sorted by the id of the event
};

}  // namespace glasslog::trace
