#include "sim/world/network/topology.hpp"

#include "core/base/overloaded.hpp"
#include "sim/faults/fault_kind.hpp"

#include <boost/graph/adjacency_matrix.hpp>
#include <boost/graph/bron_kerbosch_all_cliques.hpp>

#include <algorithm>
#include <iterator>

namespace glasslog::sim {
namespace {

using Graph = boost::adjacency_matrix<boost::undirectedS>;

// A visitor of all maximal cliques. Vertex i is nodes[i].
struct KeepLargest {
    const std::vector<NodeId>* nodes;
    std::vector<NodeId>* largest;

    void clique(const auto& vertices, const Graph& /*graph*/) const {
        if (vertices.size() <= largest->size()) return;
        largest->clear();
        for (const std::size_t vertex : vertices)
            largest->push_back(nodes->at(vertex));
    }
};

}  // namespace

Topology::Topology(std::set<NodeId> live, std::span<const FaultReport> faults)
    : live_(std::move(live)) {
    for (const FaultReport& report : faults) {
        if (report.is_healed || !heals(report.fault)) continue;
        std::visit(overloaded{[this](const Cut& cut) { unlink(cut.a, cut.b); },
                              [this](const CutOneWay& cut) { unlink(cut.from, cut.to); },
                              [this](const Clog& clog) { unlink(clog.a, clog.b); },
                              [](const Pause&) {},
                              [](const CrashAt&) {},
                              [](const ForceRarePath&) {},
                              [](const PowerLossAt&) {},
                              [this](const auto&) { is_exact_ = false; }},
                   report.fault);
    }
}

// Either of them can be no_node: all other nodes.
void Topology::unlink(NodeId a, NodeId b) {
    if (a == no_node) std::swap(a, b);
    for (const NodeId other : live_) {
        if (other == a || (other != b && b != no_node)) continue;
        unlinked_.emplace(a, other);
        unlinked_.emplace(other, a);
    }
}

bool Topology::are_linked(NodeId a, NodeId b) const {
    return live_.contains(a) && live_.contains(b) && !unlinked_.contains({a, b});
}

std::vector<NodeId> Topology::largest_clique(std::span<const NodeId> nodes) const {
    std::vector<NodeId> live;
    std::ranges::copy_if(nodes, std::back_inserter(live), [this](NodeId node) {
        return live_.contains(node);
    });
    Graph graph(live.size());
    for (std::size_t a = 0; a < live.size(); ++a) {
        for (std::size_t b = 0; b < a; ++b) {
            if (are_linked(live[a], live[b])) boost::add_edge(a, b, graph);
        }
    }
    std::vector<NodeId> largest;
    boost::bron_kerbosch_all_cliques(graph, KeepLargest{&live, &largest}, 1);
    std::ranges::sort(largest);
    return largest;
}

}  // namespace glasslog::sim
