#pragma once

// R6 "vote-once": the durable epoch of a voter never decreases, and a node votes for at most one
// candidate in an epoch, also across restarts. Checks the votes on the disk and the votes that were
// sent; a candidate sends a vote for itself with each vote request.

#include "sim/properties/by_epoch.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>
#include <vector>

namespace glasslog::sim {

class VoteOnce {
public:
    std::optional<std::string> see_durable(NodeId node, LeaderEpoch epoch, NodeId voted) {
        Ledger& ledger = of(node);
        if (epoch < ledger.durable)
            return fmt::format("the durable epoch of node {} decreased from {} to {}",
                               node,
                               ledger.durable,
                               epoch);
        ledger.durable = epoch;
        return voted == no_node ? std::nullopt : see_vote(node, epoch, voted);
    }

    // `node` has sent its vote for `candidate`.
    std::optional<std::string> see_vote(NodeId node, LeaderEpoch epoch, NodeId candidate) {
        Vote& vote = of(node).votes.at(epoch);
        if (vote.candidate == no_node) vote.candidate = candidate;
        if (vote.candidate == candidate) return std::nullopt;
        return fmt::format("in epoch {} node {} voted for {} and for {}",
                           epoch,
                           node,
                           vote.candidate,
                           candidate);
    }

    // The node has lost its disk: with the new disk it is a different voter.
    void see_wiped(NodeId node) { of(node) = {}; }

private:
    struct Vote {
        NodeId candidate = no_node;
    };

    struct Ledger {
        LeaderEpoch durable{0};
        ByEpoch<Vote> votes;
    };

    Ledger& of(NodeId node) {
        const auto index = static_cast<std::size_t>(node.value());
        if (index >= ledgers_.size()) ledgers_.resize(index + 1);
        return ledgers_[index];
    }

    std::vector<Ledger> ledgers_;
};

}  // namespace glasslog::sim
