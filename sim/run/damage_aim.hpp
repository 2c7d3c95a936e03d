#pragma once

// Chooses what a step that damages a file leaves open: which file, and where in it.

#include "sim/language/steps.hpp"
#include "sim/world/disk/disk_image.hpp"

#include <cstdint>
#include <optional>

namespace glasslog::sim {

// Returns the step with a path and with all its numbers, so that the trace says exactly what has
// happened. Returns nothing if the disk has no file that the fault would change.
std::optional<FaultStep> aim_damage(FaultStep step, const DiskImage& disk, std::uint64_t random);

}  // namespace glasslog::sim
