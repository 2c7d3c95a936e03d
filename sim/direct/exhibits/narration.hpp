#pragma once

// Puts the commands of the direct simulations into plain words, with the names that their traces
// use.

#include "sim/direct/partitions/command.hpp"
#include "sim/direct/partitions/options.hpp"
#include "sim/direct/raft/world.hpp"

namespace glasslog::sim {

// Returns a sentence such as "c2 loses power". The letter c marks a controller, and b a broker.
std::string narration_of(const kraft::Command& command, const kraft::WorldOptions& world);
std::string narration_of(const partitions::Command& command, const partitions::WorldOptions& world);

}  // namespace glasslog::sim
