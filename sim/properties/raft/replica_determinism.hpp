#pragma once

// R13 "replica-determinism": nodes that have applied the log up to the same offset have the same
// state, no matter whether from records or from a snapshot.

#include "sim/properties/raft/committed_prefix.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

inline std::optional<std::string> replica_determinism(NodeId node,
                                                      Offset applied,
                                                      std::uint64_t fold,
                                                      const CommittedPrefix& committed) {
    const auto* const entry = committed.ending_at(applied);
    if (entry == nullptr || entry->fold == fold) return std::nullopt;
    return fmt::format("node {} has applied the log up to {}, but its state is different",
                       node,
                       applied);
}

}  // namespace glasslog::sim
