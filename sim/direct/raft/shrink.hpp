#pragma once

// Removes commands from a run that breaks a property until it is one-minimal: if any single command
// or the last node is removed, the property holds (delta debugging, Zeller and Hildebrandt 2002).

#include "sim/direct/raft/script.hpp"

#include <cstdint>

namespace glasslog::sim::direct {

struct Shrunk {
    Script script;
    std::uint64_t replays = 0;
    bool is_minimal = false;  // false: replays_max was reached first
};

// script.expected: the property that the run breaks.
Shrunk shrink(const Script& script, std::uint64_t replays_max);

}  // namespace glasslog::sim::direct
