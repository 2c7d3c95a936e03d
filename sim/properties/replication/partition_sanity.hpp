#pragma once

// K15 "partition_sanity": the invariants of one replica and of each of its steps, which the machine
// defines (check_invariants and check_step in core/replication/partition/partition.hpp).

#include "core/replication/partition/partition.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

inline std::optional<std::string> partition_sanity(NodeId broker,
                                                   const replication::Mark& before,
                                                   const replication::State& after) {
    std::optional<std::string> broken = replication::check_step(before, after);
    if (!broken) broken = replication::check_invariants(after);
    if (!broken) return std::nullopt;
    return fmt::format("broker {}: {}", broker, *broken);
}

}  // namespace glasslog::sim
