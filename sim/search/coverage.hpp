#pragma once

// Coverage: which kind of state change has directly followed which other one on the same node. A
// campaign that finds no new pairs for a long time needs other faults or loads, not more seeds.

#include "core/trace/event.hpp"

#include <map>
#include <set>
#include <vector>

namespace glasslog::sim {

class Coverage {
public:
    // The number of the earlier kind in the high 16 bits, and of the later one in the low 16 bits.
    using Pair = std::uint32_t;

    // The pairs that the events of one run add to those of earlier calls.
    std::vector<Pair> add(const std::vector<trace::Event>& events);

private:
    std::set<Pair> seen_;
};

}  // namespace glasslog::sim
