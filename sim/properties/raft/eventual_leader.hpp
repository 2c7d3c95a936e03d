#pragma once

// R-L1 "eventual-leader": after all faults have ended, there is one leader, and all nodes follow
// it.

#include "sim/properties/quorum_view.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

inline std::optional<std::string> eventual_leader(std::span<const ReplicaView> replicas) {
    const ReplicaView* const leader = sole_leader(replicas);
    if (leader == nullptr) return "all faults have ended, but there is no leader";
    for (const ReplicaView& replica : replicas) {
        if (replica.leader == leader->node && replica.epoch == leader->epoch) continue;
        return fmt::format(
            "all faults have ended and node {} leads epoch {}, but node {} does not follow it",
            leader->node,
            leader->epoch,
            replica.node);
    }
    return std::nullopt;
}

}  // namespace glasslog::sim
