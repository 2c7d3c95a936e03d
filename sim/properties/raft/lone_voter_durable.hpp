#pragma once

// R18 "lone-voter-durable": the only voter of a quorum sends no record before it is durable. If it
// lost the record, no other voter could restore it, and observers would have a record that is not
// in the log.

#include "core/base/ids.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

// Called when the node sends records below `sent_end`.
inline std::optional<std::string> lone_voter_durable(NodeId leader,
                                                     Offset sent_end,
                                                     Offset durable_end) {
    if (sent_end <= durable_end) return std::nullopt;
    return fmt::format(
        "node {} is the only voter and sends records up to {}, but only {} is durable",
        leader,
        sent_end,
        durable_end);
}

}  // namespace glasslog::sim
