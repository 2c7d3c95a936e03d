#include "sim/properties/anomalies/cycles.hpp"

#include <boost/graph/compressed_sparse_row_graph.hpp>
#include <boost/graph/strong_components.hpp>

#include <algorithm>
#include <array>

namespace glasslog::sim::jepsen {
namespace {

using Node = std::uint32_t;
using Graph = boost::compressed_sparse_row_graph<boost::directedS,
                                                 boost::no_property,
                                                 boost::no_property,
                                                 boost::no_property,
                                                 Node>;

constexpr Node no_parent = UINT32_MAX;

// The strongly connected components of a graph.
class Components {
public:
    Components(std::size_t node_count, const std::vector<Edge>& edges)
        : graph_(graph_of(node_count, edges)),
          component_(node_count),
          parent_(node_count, no_parent) {
        const auto index = get(boost::vertex_index, graph_);
        boost::strong_components(graph_, make_iterator_property_map(component_.begin(), index));
    }

    Node of(Node node) const { return component_[node]; }

    bool is_in_cycle(const Edge& edge) const { return of(edge.from) == of(edge.to); }

    // A shortest cycle through the edge. Called at most once for each component.
    std::vector<Node> cycle_through(const Edge& edge) {
        std::vector<Node> queue{edge.to};
        parent_[edge.to] = edge.to;
        for (std::size_t at = 0; parent_[edge.from] == no_parent; ++at) {
            for (auto [next, end] = adjacent_vertices(queue[at], graph_); next != end; ++next) {
                if (of(*next) != of(edge.to) || parent_[*next] != no_parent) continue;
                parent_[*next] = queue[at];
                queue.push_back(*next);
            }
        }
        std::vector<Node> cycle{edge.from};
        while (cycle.back() != edge.to)
            cycle.push_back(parent_[cycle.back()]);
        std::reverse(cycle.begin() + 1, cycle.end());
        return cycle;
    }

private:
    static Graph graph_of(std::size_t node_count, const std::vector<Edge>& edges) {
        std::vector<std::pair<Node, Node>> pairs;
        pairs.reserve(edges.size());
        for (const Edge& edge : edges)
            pairs.emplace_back(edge.from, edge.to);
        return {boost::edges_are_unsorted_multi_pass,
                pairs.begin(),
                pairs.end(),
                static_cast<Node>(node_count)};
    }

    Graph graph_;
    std::vector<Node> component_;
    std::vector<Node> parent_;  // in the search of its component
};

// G0 or G1c. A cycle has an edge of `required`, and may have write-write edges.
struct Family {
    Dependency required;
    AnomalyKind first;  // followed by its variants with process and realtime edges
};

void find_family(std::size_t node_count,
                 const std::vector<Edge>& all,
                 Family family,
                 std::vector<Cycle>& cycles) {
    constexpr std::array last_edges{Dependency::write_read,
                                    Dependency::process,
                                    Dependency::realtime};
    std::vector<Node> explained;  // a node of each cycle so far
    for (std::size_t variant = 0; variant < last_edges.size(); ++variant) {
        std::vector<Edge> edges = all;
        std::erase_if(edges, [&](const Edge& edge) {
            const bool is_read = edge.dependency == Dependency::write_read;
            return is_read ? family.required != Dependency::write_read
                           : edge.dependency > last_edges[variant];
        });
        Components components(node_count, edges);
        std::vector<bool> is_done(node_count);
        for (const Node node : explained)
            is_done[components.of(node)] = true;
        for (const Edge& edge : edges) {
            if (edge.dependency != family.required || !components.is_in_cycle(edge)) continue;
            if (is_done[components.of(edge.from)]) continue;
            is_done[components.of(edge.from)] = true;
            explained.push_back(edge.from);
            cycles.push_back({static_cast<AnomalyKind>(std::size_t(family.first) + variant),
                              components.cycle_through(edge)});
        }
    }
}

}  // namespace

std::vector<Cycle> find_cycles(std::size_t node_count, std::vector<Edge> edges) {
    std::vector<Cycle> cycles;
    if (edges.empty()) return cycles;
    {
        const Components components(node_count, edges);
        std::erase_if(edges, [&](const Edge& edge) { return !components.is_in_cycle(edge); });
    }
    if (edges.empty()) return cycles;
    find_family(node_count, edges, {Dependency::write_write, AnomalyKind::g0}, cycles);
    find_family(node_count, edges, {Dependency::write_read, AnomalyKind::g1c}, cycles);
    return cycles;
}

}  // namespace glasslog::sim::jepsen
