#pragma once

// The client in an Envelope: its principal and address, as Kafka encodes them. Source: KIP-590.

#include "core/broker/security/access.hpp"
#include "core/protocol/messages/cluster/envelope.hpp"

#include <optional>

namespace glasslog::broker {

// A host that is not an IP address, as in the simulator, becomes 127.0.0.1.
void write_requester(const Requester& requester, protocol::EnvelopeRequest& envelope);

// Empty if the principal is missing or malformed.
std::optional<Requester> read_requester(const protocol::EnvelopeRequest& envelope);

}  // namespace glasslog::broker
