#pragma once

// R15 "vote-durable": a vote is durable before it is sent, also when it is repeated. Otherwise the
// node could crash and then vote for another candidate in the same epoch.

#include "core/base/ids.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

// The vote of a node in an epoch. candidate: no_node if it has not voted.
struct VoteInEpoch {
    LeaderEpoch epoch;
    NodeId candidate = no_node;
};

// Called when the node sends the vote `sent`. durable: the vote on its disk.
inline std::optional<std::string> vote_durable(NodeId node,
                                               const VoteInEpoch& sent,
                                               const VoteInEpoch& durable) {
    if (durable.epoch > sent.epoch) return std::nullopt;  // it cannot vote in that epoch again
    if (durable.epoch == sent.epoch && durable.candidate == sent.candidate) return std::nullopt;
    return fmt::format("node {} sends its vote for {} in epoch {} before the vote is durable",
                       node,
                       sent.candidate,
                       sent.epoch);
}

}  // namespace glasslog::sim
