#pragma once

// "one-leader-per-epoch": at most one broker acts as the leader of a partition in each leader
// epoch.

#include "core/base/ids.hpp"

#include <fmt/format.h>

#include <map>
#include <optional>
#include <string>

namespace glasslog::sim {

class OneLeaderPerEpoch {
public:
    // The broker has become the leader in this epoch.
    std::optional<std::string> see(NodeId broker, LeaderEpoch epoch) {
        const NodeId first = leaders_.try_emplace(epoch, broker).first->second;
        if (first == broker) return std::nullopt;
        return fmt::format("brokers {} and {} have both led in epoch {}", first, broker, epoch);
    }

private:
    std::map<LeaderEpoch, NodeId> leaders_;
};

}  // namespace glasslog::sim
