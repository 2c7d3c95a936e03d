#pragma once

// M13 "controller-exclusion": the metadata log has no batches of an epoch without a leader, and a
// leader writes no metadata records before the first record of its epoch is committed. So a
// controller never decides with metadata that is older than its epoch. (election-safety and
// log-matching check that all batches of an epoch are from its leader.)

#include "sim/properties/by_epoch.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

class ControllerExclusion {
public:
    void see_leader(NodeId node, LeaderEpoch epoch) { epochs_.at(epoch).leader = node; }

    void see_committed(NodeId node, LeaderEpoch epoch, Offset upto) {
        Epoch& one = epochs_.at(epoch);
        if (one.leader == node && one.start != no_offset && upto > one.start) one.is_open = true;
    }

    // `node` has stored this batch. A follower can store it before the leader. is_control: a
    // control batch, which a leader can write at any time.
    std::optional<std::string> see_batch(NodeId node,
                                         LeaderEpoch epoch,
                                         Offset base,
                                         bool is_control) {
        Epoch& one = epochs_.at(epoch);
        if (one.leader == no_node)
            return fmt::format("node {} stores a batch of epoch {}, which has had no leader",
                               node,
                               epoch);
        if (node != one.leader || base < one.end) return std::nullopt;
        one.end = base + 1;
        if (one.start == no_offset) one.start = base;
        if (is_control || one.is_open) return std::nullopt;
        return fmt::format(
            "node {} writes metadata at {} before the first record of its epoch {} is committed",
            node,
            base,
            epoch);
    }

private:
    struct Epoch {
        NodeId leader = no_node;
        Offset start = no_offset;  // of its first record
        Offset end{0};             // of what its leader has written
        bool is_open = false;
    };

    ByEpoch<Epoch> epochs_;
};

}  // namespace glasslog::sim
