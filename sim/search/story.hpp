#pragma once

// Explains in plain words how the faults of a run lead to its first violation.

#include "core/timeline/snapshot/timeline.hpp"
#include "sim/faults/fault.hpp"

#include <span>
#include <string>
#include <vector>

namespace glasslog::sim {

// One line for each fault, and for each change of the partition or group that the violation is
// about, if a fault happens before it. Elections that bring no leader count as changes. A change
// begins with "then" if the previous line happens before it, and with "meanwhile" if not. The last
// line is the violation. Meant for shrunk runs, in which every fault is necessary. Empty if the run
// has no violation and no verdict.
std::vector<std::string> story_of(const trace::Timeline& timeline);

// Returns the last fault and the last change before the violation, as in "crash, then
// log_truncated". Runs in which this differs may have different bugs. Those of `faults` that had no
// effect do not count.
std::string causal_shape(const trace::Timeline& timeline, std::span<const FaultReport> faults);

}  // namespace glasslog::sim
