#pragma once

// Finds the cycles G0 and G1c in a graph of dependencies between operations. Source: Adya, "Weak
// Consistency" (1999); Kingsbury and Alvaro, "Elle" (2020).

#include "sim/properties/anomalies/anomaly.hpp"

#include <cstdint>
#include <vector>

namespace glasslog::sim::jepsen {

// write_write: the next value of a key. write_read: a poll has returned the value.
enum class Dependency : std::uint8_t { write_write, write_read, process, realtime };

struct Edge {
    std::uint32_t from = 0;
    std::uint32_t to = 0;
    Dependency dependency = Dependency::write_read;
};

struct Cycle {
    AnomalyKind kind = AnomalyKind::g1c;
    std::vector<std::uint32_t> nodes;
};

// For G0 and for G1c, one cycle of each strongly connected component, with the weakest kinds of
// edges that form one. Linear in nodes and edges.
std::vector<Cycle> find_cycles(std::size_t node_count, std::vector<Edge> edges);

}  // namespace glasslog::sim::jepsen
