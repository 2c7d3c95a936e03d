#include "core/timeline/fold/step.hpp"

#include <algorithm>

namespace glasslog::trace {

NodePicture& Step::node() const {
    NodePicture& node = snapshot.nodes.edit()[event.node].edit();
    node.id = event.node;
    return node;
}

NodePicture& Step::enter(NodeState state) const {
    NodePicture& picture = node();
    picture.state = state;
    picture.since = event.time;
    picture.since_event = event.id;
    return picture;
}

ReplicaPicture& Step::replica(const std::string& topic, PartitionIndex partition) const {
    const ReplicaKey key{{topic, partition}, event.node};
    ReplicaPicture& log = snapshot.replicas.edit()[key].edit();
    log.node = key.node;
    log.name = key.name;
    return log;
}

void Step::close_connection(std::int64_t id) const {
    const auto found = snapshot.connections->find(id);
    if (found == snapshot.connections->end()) return;
    const NodeId from = found->second.from;
    snapshot.connections.edit().erase(id);
    if (snapshot.requests->contains(id)) snapshot.requests.edit().erase(id);
    if (from >= no_node) return;
    const bool is_last = std::ranges::none_of(*snapshot.connections, [from](const auto& entry) {
        return entry.second.from == from;
    });
    if (!is_last) return;
    NodePicture& client = snapshot.nodes.edit()[from].edit();
    client.state = NodeState::stopped;
    client.since = event.time;
}

}  // namespace glasslog::trace
