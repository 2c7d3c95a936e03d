#pragma once

// ClientView: the leaders and replicas in responses to the clients of one listener. These clients
// cannot reach a broker that lacks the listener, so it counts as unavailable. Each response has its
// own view. Sources: KIP-112 (offline replicas), KIP-226 (listeners).

#include "core/metadata/image/image.hpp"
#include "core/protocol/errors.hpp"

#include <map>
#include <string>
#include <vector>

namespace glasslog::broker {

// The leader in a response. id: no_node if `error` is set.
struct ShownLeader {
    NodeId id = no_node;
    protocol::WireError error = protocol::WireError::none;
};

class ClientView {
public:
    // The image must outlive the view.
    ClientView(const metadata::Image& image, const std::string& listener);

    // names_listeners: the client supports the error LISTENER_NOT_FOUND (Metadata version 6 and
    // later).
    ShownLeader leader(const metadata::PartitionState& state, bool names_listeners) const;

    // Replicas on brokers that are unregistered, fenced or without this listener, or in offline log
    // directories.
    std::vector<NodeId> offline_replicas(const metadata::PartitionState& state) const;

private:
    const metadata::Image& image_;
    std::map<NodeId, const metadata::Broker*> reachable_;
};

}  // namespace glasslog::broker
