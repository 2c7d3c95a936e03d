#pragma once

// ClockErrors: how far faults have moved the wall clock of each machine from the true time.

#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "core/trace/kinds/node.hpp"

#include <cstdint>
#include <map>
#include <vector>

namespace glasslog::sim {

class ClockErrors {
public:
    void see(NodeId node, const trace::kinds::ClockJumped& jump, Instant now);

    // How far this clock is ahead at present; negative if it is behind.
    Duration error_of(NodeId node, Instant now) const;

    // How far the highest reading of this clock since `since` lies after `now`; at least 0. A node
    // can act on a reading long after it has taken it.
    std::int64_t lead_ms(NodeId node, Instant since, Instant now) const;

    // The distance between the errors of the clock that was furthest ahead and of the one that was
    // furthest behind. Healed faults count, because the timestamps from that time remain.
    std::int64_t spread_ms(Instant now) const;

private:
    // A time in which one clock has a constant rate and does not jump.
    struct Stretch {
        Instant from;
        Instant to = Instant::never();
        Duration error;  // at `from`; positive if the clock is ahead
        std::int64_t drift_ppm = 0;

        Duration error_at(Instant at) const;
    };

    std::map<NodeId, std::vector<Stretch>> stretches_;
};

}  // namespace glasslog::sim
