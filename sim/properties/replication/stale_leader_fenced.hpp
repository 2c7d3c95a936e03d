#pragma once

// K14 "stale_leader_fenced": a leader that does not know of its successor may still acknowledge a
// batch with acks=all, but only one that the successor has. Source: KIP-101, KIP-497.

#include "sim/properties/replica_log.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

// successor: the log of a running leader of a later epoch.
inline std::optional<std::string> stale_leader_fenced(NodeId leader,
                                                      const StoredBatch& acked,
                                                      const ReplicaLog& successor) {
    if (acked.last < successor.start || successor.has(acked)) return std::nullopt;
    return fmt::format(
        "broker {} acknowledges the batch at {}, which the leader of a later epoch lacks",
        leader,
        acked.base);
}

}  // namespace glasslog::sim
