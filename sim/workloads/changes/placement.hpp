#pragma once

// Chooses the brokers for the replicas of a topic, and moves as few replicas as possible.

#include "core/base/ids.hpp"

#include <cstddef>
#include <vector>

namespace glasslog::sim {

// The replicas of each partition, the preferred leader first.
using Placement = std::vector<std::vector<NodeId>>;

struct PlacementGoal {
    std::size_t replica_count = 1;
    std::vector<NodeId> usable;   // at least one; among equals, partition i prefers the i-th
    std::vector<NodeId> resting;  // they are down, so they can keep a replica but get no new one

    // If true, the usable brokers get equal shares of the replicas and of the leaders. Otherwise
    // only missing replicas are added.
    bool is_even = false;
};

// Brokers that the goal does not name lose their replicas. A partition has fewer replicas than the
// goal if there are too few brokers. Placing the result again does not change it.
Placement place_replicas(const Placement& current, const PlacementGoal& goal);

}  // namespace glasslog::sim
