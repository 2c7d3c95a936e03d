#pragma once

// R7 "commit-monotonic": the high watermark of a node never decreases while the node runs. And when
// a leader has committed the first record of its epoch, its high watermark is not below any offset
// that was committed in an earlier epoch.

#include "sim/properties/raft/committed_prefix.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

inline std::optional<std::string> commit_monotonic(NodeId node, Offset before, Offset after) {
    if (after >= before) return std::nullopt;
    return fmt::format("the high watermark of node {} decreased from {} to {}",
                       node,
                       before,
                       after);
}

// For a leader of `epoch` that has committed a record of this epoch.
inline std::optional<std::string> commit_kept(LeaderEpoch epoch,
                                              Offset high_watermark,
                                              const CommittedPrefix& committed) {
    const auto* const last = committed.last_before(epoch);
    if (last == nullptr || last->batch.end <= high_watermark) return std::nullopt;
    return fmt::format(
        "the leader of epoch {} has committed up to {}, but epoch {} had committed up to {}",
        epoch,
        high_watermark,
        last->committed_in,
        last->batch.end);
}

}  // namespace glasslog::sim
