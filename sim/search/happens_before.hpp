#pragma once

// HappensBefore: Lamport's relation ("Time, clocks, and the ordering of events", 1978) on the
// events of a run. An event follows its recorded causes, and the previous event of its node. A
// fault also precedes the next event of each node that was connected to its victim, because silence
// is noticed only by a timeout, which has no message as its cause.

#include "core/timeline/snapshot/timeline.hpp"

#include <memory>
#include <vector>

namespace glasslog::sim {

class HappensBefore {
public:
    explicit HappensBefore(const trace::Timeline& timeline);
    ~HappensBefore();

    // Returns a flag for each position in Timeline::events(), which is true if the event at
    // `position` happens before it. The cost is proportional to the number of events.
    std::vector<bool> later_than(std::size_t position) const;

private:
    struct Graph;
    std::unique_ptr<Graph> graph_;
};

}  // namespace glasslog::sim
