#pragma once

// Topology: which nodes can exchange messages under the present faults. The checks of liveness use
// it to decide which quorums and leaders can exist.

#include "core/base/ids.hpp"
#include "sim/faults/fault.hpp"

#include <set>
#include <span>
#include <utility>
#include <vector>

namespace glasslog::sim {

class Topology {
public:
    Topology() = default;

    // live: the nodes that run and are not paused. Two of them are linked unless a fault that is
    // not healed drops or holds their packets, in at least one direction.
    Topology(std::set<NodeId> live, std::span<const FaultReport> faults);

    // A live node is linked to itself. Nodes do not relay messages, so links are not transitive.
    bool are_linked(NodeId a, NodeId b) const;

    // The largest group of these nodes in which each is linked to all others; sorted. If it is a
    // majority of the voters, they can elect a leader whichever of them has the longest log.
    std::vector<NodeId> largest_clique(std::span<const NodeId> nodes) const;

    // False while a fault is active that links cannot describe, such as a slow disk.
    bool is_exact() const { return is_exact_; }

    friend bool operator==(const Topology&, const Topology&) = default;

private:
    void unlink(NodeId a, NodeId b);

    std::set<NodeId> live_;
    std::set<std::pair<NodeId, NodeId>> unlinked_;  // in both orders
    bool is_exact_ = true;
};

}  // namespace glasslog::sim
