#pragma once

// R5 "state-machine-safety": at each offset, all nodes apply the same batch, and all leaders commit
// the same batch.

#include "sim/properties/raft/committed_prefix.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

inline std::optional<std::string> state_machine_safety(NodeId node,
                                                       const LoggedBatch& applied,
                                                       const CommittedPrefix& committed) {
    if (applied.base >= committed.end()) return std::nullopt;  // reported by only_committed_visible
    const auto* const entry = committed.beginning_at(applied.base);
    if (entry != nullptr && entry->batch.digest == applied.digest) return std::nullopt;
    return fmt::format(
        "node {} applies at {} a batch of epoch {}, but a different batch is committed",
        node,
        applied.base,
        applied.epoch);
}

}  // namespace glasslog::sim
