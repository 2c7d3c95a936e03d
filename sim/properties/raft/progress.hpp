#pragma once

// R-L3 "progress": a proposed record does not wait forever. Without faults it is committed, and all
// nodes receive it; a leader without a majority resigns.

#include "sim/properties/quorum_view.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

// Called some time after a record was proposed. proposed: the leader's log end then.
inline std::optional<std::string> progress(std::span<const ReplicaView> replicas, Offset proposed) {
    for (const ReplicaView& replica : replicas) {
        if (replica.high_watermark >= proposed) continue;
        return fmt::format("all faults have ended, but node {} has high watermark {} instead of {}",
                           replica.node,
                           replica.high_watermark,
                           proposed);
    }
    return std::nullopt;
}

// Called some time after `leader` was disconnected from all voters.
inline std::optional<std::string> lonely_leader_resigns(NodeId leader, bool still_leads) {
    if (!still_leads) return std::nullopt;
    return fmt::format("node {} is disconnected from all voters, but has not resigned", leader);
}

}  // namespace glasslog::sim
