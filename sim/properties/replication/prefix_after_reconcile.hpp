#pragma once

// K6 "prefix_after_reconcile": when a follower has appended a response of its leader, its whole log
// is a prefix of the leader's log, also above the high watermark (KAFKA-6880).

#include "sim/properties/replica_log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>

namespace glasslog::sim {

inline std::optional<std::string> prefix_after_reconcile(NodeId follower,
                                                         const ReplicaLog& log,
                                                         const ReplicaLog& leader) {
    const Offset start = std::max(log.start, leader.start);
    auto theirs = leader.from(start);
    for (auto mine = log.from(start); mine != log.batches.end(); ++mine, ++theirs) {
        if (theirs != leader.batches.end() && *mine == *theirs) continue;
        return fmt::format("broker {} follows, but its batch at {} of epoch {} is not the leader's",
                           follower,
                           mine->base,
                           mine->epoch);
    }
    return std::nullopt;
}

}  // namespace glasslog::sim
