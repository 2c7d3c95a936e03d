#pragma once

// R9 "no-committed-truncation": no node truncates a record that was committed in its epoch or
// earlier (KAFKA-12460). The machine itself only checks records below its own high watermark.

#include "sim/properties/raft/committed_prefix.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

// Called when `node`, which is in `epoch`, truncates its log. removed: the first removed batch.
inline std::optional<std::string> no_committed_truncation(NodeId node,
                                                          LeaderEpoch epoch,
                                                          const LoggedBatch& removed,
                                                          const CommittedPrefix& committed) {
    const auto* const entry = committed.beginning_at(removed.base);
    if (entry == nullptr || entry->batch.chain != removed.chain) return std::nullopt;
    if (entry->committed_in > epoch) return std::nullopt;
    return fmt::format("node {} truncates its log at {}, which was committed in epoch {}",
                       node,
                       removed.base,
                       entry->committed_in);
}

}  // namespace glasslog::sim
