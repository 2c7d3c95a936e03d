#pragma once

// K-L1 "isr_heals": when all faults have ended, the partition gets a leader, all replicas are in
// sync, no reassignment is left, and a new batch is acknowledged.

#include "core/metadata/image/image.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

// is_acked: a batch that was sent after the faults.
inline std::optional<std::string> isr_heals(const metadata::PartitionState& state, bool is_acked) {
    if (state.leader == no_node) return "the partition has no leader";
    if (!state.adding_replicas.empty() || !state.removing_replicas.empty())
        return "the reassignment does not end";
    if (state.isr.size() < state.replicas.size())
        return fmt::format("{} of {} replicas are in sync",
                           state.isr.size(),
                           state.replicas.size());
    if (!is_acked) return "a batch is not acknowledged";
    return std::nullopt;
}

}  // namespace glasslog::sim
