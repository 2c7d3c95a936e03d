#pragma once

// K-L1 "partitions-available", also while faults last: a partition has a leader if the active
// controller is linked to a replica that it may elect. The replicas that are linked to both are in
// sync, and if there are enough of them, the leader commits its records.

#include "core/metadata/image/image.hpp"
#include "core/metadata/image/node_sets.hpp"
#include "sim/world/network/topology.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>

namespace glasslog::sim {

// The log of a partition's leader. min_isr: min.insync.replicas, at most the number of replicas.
struct LeaderProgress {
    std::int64_t high_watermark = 0;
    std::int64_t log_end = 0;
    std::int64_t min_isr = 1;
};

// What the partition still has to achieve. The text stays the same until it makes progress.
inline std::optional<std::string> partition_available(const Topology& topology,
                                                      NodeId controller,
                                                      const metadata::PartitionState& state,
                                                      const LeaderProgress& leader) {
    const auto has_session = [&](NodeId node) { return topology.are_linked(node, controller); };
    if (!has_session(state.leader)) {
        const bool can_elect = std::ranges::any_of(state.isr, has_session) ||
                               std::ranges::any_of(state.eligible_leader_replicas, has_session);
        if (!can_elect) return std::nullopt;
        return "the controller is linked to an eligible replica, but does not elect it";
    }
    std::int64_t linked_count = 0;
    for (const NodeId node : state.replicas) {
        if (!has_session(node) || !topology.are_linked(node, state.leader)) continue;
        if (!metadata::contains(state.isr, node))
            return fmt::format("node {} is linked to leader and controller, but not in sync", node);
        ++linked_count;
    }
    if (linked_count < leader.min_isr || leader.high_watermark >= leader.log_end)
        return std::nullopt;
    return fmt::format("{} replicas are linked, but the high watermark stays at {}",
                       linked_count,
                       leader.high_watermark);
}

}  // namespace glasslog::sim
