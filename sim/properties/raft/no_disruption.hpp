#pragma once

// R-L2 "no-disruption": a returning node that cannot win an election does not depose a leader that
// has a majority.

#include "core/base/ids.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

struct Leadership {
    NodeId leader = no_node;
    LeaderEpoch epoch;

    friend bool operator==(const Leadership&, const Leadership&) = default;
};

inline std::optional<std::string> no_disruption(const Leadership& before, const Leadership& after) {
    if (before == after) return std::nullopt;
    return fmt::format("node {} led epoch {} with a majority, but was replaced by epoch {}",
                       before.leader,
                       before.epoch,
                       after.epoch);
}

}  // namespace glasslog::sim
