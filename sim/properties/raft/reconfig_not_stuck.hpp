#pragma once

// R-L4 "reconfig-not-stuck": without faults, a voter change is soon committed on all nodes or
// removed from all nodes.

#include "sim/properties/quorum_view.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

inline std::optional<std::string> reconfig_not_stuck(std::span<const ReplicaView> replicas) {
    const ReplicaView* const leader = sole_leader(replicas);
    if (leader == nullptr) return std::nullopt;  // reported by eventual_leader
    if (leader->has_change)
        return fmt::format("the voter change of leader {} is not complete", leader->node);
    for (const ReplicaView& replica : replicas) {
        const bool is_settled = replica.last_config == leader->last_config &&
                                replica.last_config < replica.high_watermark;
        if (is_settled || replica.last_config == no_offset) continue;
        return fmt::format("node {} has the voters at offset {}, but leader {} has those at {}",
                           replica.node,
                           replica.last_config,
                           leader->node,
                           leader->last_config);
    }
    return std::nullopt;
}

}  // namespace glasslog::sim
