#pragma once

// R2 "leader-append-only": a leader only appends to its log.

#include "core/base/ids.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

// Called after a truncation to `to`. leads: the node is leader.
inline std::optional<std::string> leader_append_only(NodeId node, bool leads, Offset to) {
    if (!leads) return std::nullopt;
    return fmt::format("leader {} truncated its own log to {}", node, to);
}

}  // namespace glasslog::sim
