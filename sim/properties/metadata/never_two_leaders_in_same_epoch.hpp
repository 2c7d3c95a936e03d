#pragma once

// M1 "never-two-leaders-in-same-epoch": all voters and observers that name a leader for an epoch
// name the same one, over the whole run.

#include "sim/properties/by_epoch.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

class NeverTwoLeadersInSameEpoch {
public:
    // leader: as `node` names it; no_node if it names none.
    std::optional<std::string> see_view(NodeId node, LeaderEpoch epoch, NodeId leader) {
        if (leader == no_node) return std::nullopt;
        Belief& belief = beliefs_.at(epoch);
        if (belief.leader == no_node) belief = {leader, node};
        if (belief.leader == leader) return std::nullopt;
        return fmt::format("epoch {}: node {} names leader {}, but node {} named {}",
                           epoch,
                           node,
                           leader,
                           belief.by,
                           belief.leader);
    }

private:
    struct Belief {
        NodeId leader = no_node;
        NodeId by = no_node;
    };

    ByEpoch<Belief> beliefs_;
};

}  // namespace glasslog::sim
