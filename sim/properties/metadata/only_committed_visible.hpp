#pragma once

// M6 "only-committed-visible": a node applies only records that a leader has committed with a
// majority.

#include "core/base/ids.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

inline std::optional<std::string> only_committed_visible(NodeId node,
                                                         Offset applied,
                                                         Offset committed) {
    if (applied <= committed) return std::nullopt;
    return fmt::format("node {} applies records up to {}, but only {} is committed",
                       node,
                       applied,
                       committed);
}

}  // namespace glasslog::sim
