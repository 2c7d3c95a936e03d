#pragma once

// The options of a world of ZooKeeper, and the planted mistakes in it.

#include "core/zookeeper/rules.hpp"
#include "sim/properties/zookeeper/theorems.hpp"

namespace glasslog::sim::zk {

inline constexpr int servers_max = 5;
inline constexpr int clients_max = 4;

// Whether a receiver rejects what comes with an older token or epoch than it has seen.
enum class Fencing : std::uint8_t { checked, ignored };

// The last three are mistakes of the ensemble's users: see recipes.hpp.
struct PlantedRules {
    zookeeper::Rules ensemble;
    Fencing lock_token = Fencing::checked;
    Fencing controller_write = Fencing::checked;
    Fencing controller_epoch = Fencing::checked;
};

struct WorldOptions {
    int servers = 3;
    int clients = 3;
    PlantedRules rules;
    TheoremSet watched = all_theorems;
};

}  // namespace glasslog::sim::zk
