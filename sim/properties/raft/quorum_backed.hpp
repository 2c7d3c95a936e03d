#pragma once

// R8 "quorum-backed": when a leader advances its high watermark, the records below it are durable
// on a majority of its voters.

#include "core/base/ids.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

// durable_count: voters with a durable copy of the leader's log up to its high watermark.
struct Backing {
    std::size_t durable_count = 0;
    std::size_t majority = 0;
};

inline std::optional<std::string> quorum_backed(NodeId leader,
                                                Offset high_watermark,
                                                const Backing& backing) {
    if (backing.durable_count >= backing.majority) return std::nullopt;
    return fmt::format(
        "leader {} commits up to {}, which is durable on {} voters; a majority is {}",
        leader,
        high_watermark,
        backing.durable_count,
        backing.majority);
}

}  // namespace glasslog::sim
