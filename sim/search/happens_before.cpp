#include "sim/search/happens_before.hpp"

#include <boost/graph/adjacency_list.hpp>
#include <boost/graph/breadth_first_search.hpp>

#include <map>
#include <set>
#include <utility>

namespace glasslog::sim {
namespace {

using Dag = boost::adjacency_list<boost::vecS, boost::vecS, boost::directedS>;

// Receives the events in order, and adds the edges that end at each.
class DagBuilder {
public:
    DagBuilder(const trace::Timeline& timeline, Dag& dag) : timeline_(timeline), dag_(dag) {}

    void add(std::size_t position) {
        const trace::Event& event = timeline_.events()[position];
        for (const trace::EventId cause : {event.cause, event.second_cause}) {
            if (const auto from = timeline_.find(cause)) boost::add_edge(*from, position, dag_);
        }
        if (event.node != no_node) {
            for (const std::size_t from : std::exchange(before_next_[event.node], {position}))
                boost::add_edge(from, position, dag_);
        }
        namespace kinds = trace::kinds;
        trace::decode(event).match(
            [&](const kinds::NodeStarted& started) { nodes_[started.name] = event.node; },
            [&](const kinds::MessageSent& sent) {
                peers_[event.node].insert(sent.to);
                peers_[sent.to].insert(event.node);
            },
            [&](const kinds::NodeCrashed&) { silence(event.node, position); },
            [&](const kinds::NodeStopped&) { silence(event.node, position); },
            [&](const kinds::FaultInjected& fault) { strike(fault.targets, position); });
    }

private:
    void strike(const trace::NameList& targets, std::size_t position) {
        for (const std::string& name : targets.items()) {
            const auto node = nodes_.find(name);
            if (node == nodes_.end()) continue;
            before_next_[node->second].push_back(position);
            silence(node->second, position);
        }
    }

    void silence(NodeId victim, std::size_t position) {
        for (const NodeId peer : peers_[victim])
            before_next_[peer].push_back(position);
    }

    const trace::Timeline& timeline_;
    Dag& dag_;
    std::map<std::string, NodeId> nodes_;
    std::map<NodeId, std::set<NodeId>> peers_;
    std::map<NodeId, std::vector<std::size_t>> before_next_;  // the next event of the node
};

}  // namespace

struct HappensBefore::Graph {
    explicit Graph(std::size_t event_count) : dag(event_count) {}

    Dag dag;
};

HappensBefore::HappensBefore(const trace::Timeline& timeline)
    : graph_(std::make_unique<Graph>(timeline.events().size())) {
    DagBuilder builder(timeline, graph_->dag);
    for (std::size_t position = 0; position < timeline.events().size(); ++position)
        builder.add(position);
}

HappensBefore::~HappensBefore() = default;

std::vector<bool> HappensBefore::later_than(std::size_t position) const {
    std::vector<boost::default_color_type> colours(boost::num_vertices(graph_->dag));
    boost::breadth_first_search(graph_->dag, position, boost::color_map(colours.data()));
    std::vector<bool> is_later(colours.size());
    for (std::size_t at = position + 1; at < colours.size(); ++at)
        is_later[at] = colours[at] != boost::white_color;
    return is_later;
}

}  // namespace glasslog::sim
