#pragma once

// R17 "removed-leader-resigns": a leader that removes itself resigns as soon as its removal is
// committed (KIP-853).

#include "core/base/ids.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

// last_config: the offset of its removal. The leader is not in this voter set.
inline std::optional<std::string> removed_leader_resigns(NodeId leader,
                                                         Offset last_config,
                                                         Offset high_watermark) {
    if (high_watermark <= last_config) return std::nullopt;
    return fmt::format(
        "node {} is still leader at high watermark {}, but its removal at {} is committed",
        leader,
        high_watermark,
        last_config);
}

}  // namespace glasslog::sim
