#pragma once

// The options of a world of ZooKeeper, and the planted mistakes in it.

#include "sim/mistakes/planted_rules.hpp"
#include "sim/specification/catalogue.hpp"

namespace glasslog::sim::zk {

inline constexpr int servers_max = 5;
inline constexpr int clients_max = 4;

struct WorldOptions {
    int servers = 3;
    int clients = 3;
    PlantedRules rules;
    PropertySet watched;
};

}  // namespace glasslog::sim::zk
