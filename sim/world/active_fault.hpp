#pragma once

// An injected fault. The world owns it; the network, disk or clock that it affects counts its
// effects.

#include "sim/faults/fault.hpp"

#include <cstdint>

namespace glasslog::sim {

struct ActiveFault {
    FaultId id;
    Fault fault;
    Instant injected_at;
    bool is_healed = false;
    std::uint64_t effects = 0;
    std::uint64_t held_before = 0;  // Pause: Engine::held_count of its node when it began
    std::uint64_t counted = 0;  // the steps of a trigger, or the messages of a HoldMessage, so far
};

}  // namespace glasslog::sim
