#pragma once

// K7 "end_offset_monotonic": for one client, the end of a partition (ListOffsets) never decreases,
// also when the leader changes (KIP-207).

#include "core/base/ids.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>
#include <utility>

namespace glasslog::sim {

class EndOffsetMonotonic {
public:
    std::optional<std::string> see(NodeId leader, Offset end) {
        const Offset before = std::exchange(end_, end);
        if (end >= before) return std::nullopt;
        return fmt::format("broker {} returns the end offset {} after {}", leader, end, before);
    }

private:
    Offset end_{0};
};

}  // namespace glasslog::sim
