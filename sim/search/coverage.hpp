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
    // A pair has the number of the earlier kind in its high 16 bits, and that of the later one in
    // its low 16 bits.
    using Pair = std::uint32_t;

    // Returns the pairs that the events of one run add to those of earlier calls.
    std::vector<Pair> add(const std::vector<trace::Event>& events);

private:
    std::set<Pair> seen_;
};

}  // namespace glasslog::sim
