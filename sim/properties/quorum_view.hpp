#pragma once

// Input of the liveness theorems, which are checked after all faults have ended.

#include "core/base/ids.hpp"

#include <span>

namespace glasslog::sim {

// The state of one running node.
struct ReplicaView {
    NodeId node;
    LeaderEpoch epoch;
    NodeId leader = no_node;  // as the node names it
    bool leads = false;
    bool is_voter = false;  // by the newest committed voters
    Offset high_watermark = no_offset;
    Offset log_end;
    Offset last_config = no_offset;  // offset of its voter set in the log
    bool has_change = false;         // a voter change is in progress
};

// The leader, if there is exactly one and no node has a higher epoch; otherwise nullptr.
inline const ReplicaView* sole_leader(std::span<const ReplicaView> replicas) {
    const ReplicaView* found = nullptr;
    for (const ReplicaView& replica : replicas) {
        if (!replica.leads) continue;
        if (found != nullptr) return nullptr;
        found = &replica;
    }
    for (const ReplicaView& replica : replicas) {
        if (found != nullptr && replica.epoch > found->epoch) return nullptr;
    }
    return found;
}

}  // namespace glasslog::sim
