#pragma once

// The limits on new connections that the server of a reactor does not check itself: those that can
// change while the broker runs, and those for one address or listener. Source: KIP-402, KIP-612.

#include "core/broker/reactor.hpp"

#include <optional>
#include <string>

namespace glasslog::broker {

// The share of one reactor in a limit of the broker, rounded up.
std::size_t share_of_reactor(const Config& config, std::int64_t whole);

// This reactor's part of max.connections, which can change at run time. The server enforces it.
std::size_t current_connections_max(const Reactor& reactor);

// Charges a new connection to the quota of its address, or returns the limit that it exceeds.
std::optional<std::string> admit_within_limits(Reactor& reactor, const rpc::ConnectionFacts& from);

// Charges a new connection to max.connection.creation.rate. Returns how long the next one waits.
Duration charge_accepted(Reactor& reactor, const std::string& listener);

}  // namespace glasslog::broker
