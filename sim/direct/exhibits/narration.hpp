#pragma once

// The commands of the direct simulations in plain words, with the names that their traces use.

#include "sim/direct/partitions/command.hpp"
#include "sim/direct/raft/command.hpp"

namespace glasslog::sim {

// "c2 crashes". The nodes after the first controller_count are brokers.
std::string narration_of(const direct::Command& command, int controller_count);
std::string narration_of(const partitions::Command& command);

}  // namespace glasslog::sim
