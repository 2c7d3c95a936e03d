// Connections, the external clients at their other end, and requests that wait for a response.

#include "core/timeline/fold/rule.hpp"

#include <algorithm>
#include <array>

namespace glasslog::trace {
namespace {

// The node that stands for external clients of that name. Its id is below no_node, since it is not
// a node of the cluster.
NodeId external_client(const Step& step, const std::string& name) {
    NodeId next = no_node - 1;
    std::size_t count = 0;
    for (const auto& [id, node] : *step.snapshot.nodes) {
        if (id >= no_node) break;
        if (node->name == name) return id;
        next = std::min(next, id - 1);
        ++count;
    }
    if (count >= external_clients_max) return next + 1;  // the newest: "other clients"
    const bool is_last = count == external_clients_max - 1;
    NodePicture& picture = step.snapshot.nodes.edit()[next].edit();
    picture.id = next;
    picture.name = is_last ? "other clients" : name;
    picture.role = NodeRole::client;
    return next;
}

// The role of an external client follows from its requests: it is a consumer when it only fetches.
void infer_role(const Step& step, NodeId client, std::int16_t api_key) {
    const auto found = step.snapshot.nodes->find(client);
    if (client >= no_node || found == step.snapshot.nodes->end()) return;
    constexpr std::int16_t produce = 0;
    constexpr std::int16_t fetch = 1;
    const Word<NodeRole>& role = found->second->role;
    const bool is_producer = api_key == produce && role != NodeRole::producer;
    const bool is_consumer = api_key == fetch && role == NodeRole::client;
    if (!is_producer && !is_consumer) return;
    step.snapshot.nodes.edit()[client].edit().role =
        is_producer ? NodeRole::producer : NodeRole::consumer;
}

// Each end reports the connection, and may know only its own node (merge.hpp).
void connection_opened(const Step& step, const kinds::ConnectionOpened& k) {
    ConnectionPicture& connection = step.snapshot.connections.edit()[k.connection];
    connection.id = k.connection;
    if (k.from != no_node) connection.from = k.from;
    if (k.to != no_node) connection.to = k.to;
}

void connection_closed(const Step& step, const kinds::ConnectionClosed& k) {
    step.close_connection(k.connection);
}

void client_named(const Step& step, const kinds::ClientNamed& k) {
    const auto found = step.snapshot.connections->find(k.connection);
    if (found == step.snapshot.connections->end() || found->second.from != no_node) return;
    const NodeId from = external_client(step, k.name.empty() ? "client" : k.name);
    step.snapshot.connections.edit()[k.connection].from = from;
    NodePicture& picture = step.snapshot.nodes.edit()[from].edit();
    if (picture.state != NodeState::up) ++picture.starts;
    picture.state = NodeState::up;
    picture.since = step.event.time;
    picture.since_event = step.event.id;
}

// A request of a connection that is closed already is skipped.
void request_received(const Step& step, const kinds::RequestReceived& k) {
    const auto found = step.snapshot.connections->find(k.connection);
    if (found == step.snapshot.connections->end()) return;
    infer_role(step, found->second.from, k.api_key);
    auto& waiting = step.snapshot.requests.edit()[k.connection];
    waiting.push_back({.connection = k.connection,
                       .at = step.event.node,
                       .correlation = k.correlation,
                       .api_key = k.api_key,
                       .event = step.event.id});
    if (waiting.size() > requests_max) waiting.pop_front();
}

// Responses have the order of requests, so earlier requests of the connection are done as well:
// their clients did not want a response (acks=0).
void request_answered(const Step& step, const kinds::RequestAnswered& k) {
    const auto found = step.snapshot.requests->find(k.connection);
    if (found == step.snapshot.requests->end()) return;
    auto& requests = step.snapshot.requests.edit();
    auto& waiting = requests[k.connection];
    const auto answered = std::ranges::find(waiting, k.correlation, &RequestPicture::correlation);
    if (answered != waiting.end()) waiting.erase(waiting.begin(), answered + 1);
    if (waiting.empty()) requests.erase(k.connection);
}

}  // namespace

std::span<const Rule> connection_rules() {
    static constexpr std::array rules{rule<connection_opened>,
                                      rule<connection_closed>,
                                      rule<client_named>,
                                      rule<request_received>,
                                      rule<request_answered>};
    return rules;
}

}  // namespace glasslog::trace
