#pragma once

// The security protocols of a node's listeners (listener.security.protocol.map). TLS itself is in
// the transport that a Broker gets: cli/node/broker/node_security.

#include "core/broker/config/config.hpp"
#include "core/protocol/security_protocol.hpp"

namespace glasslog::broker {

using protocol::has_sasl;
using protocol::has_tls;
using protocol::SecurityProtocol;

// Reads the settings of the authorizer and of delegation tokens, and rejects an unknown protocol.
// Called by config_from.
Expected<void, InputError> read_security(const std::string& where, Config& config);

// True if the node has no authorizer, and nobody has written that it should have none.
bool is_authorizer_undecided(const Config& config);

// True if such a node must not serve, because it would let in the clients that the ACLs deny.
bool would_ignore_acls(const Config& config, const metadata::Image& image);

// Says that to the operator, with the two remedies.
IoError ignored_acls_error(const Config& config);

// Returns true for a setting of the authorizer if the node has no authorizer.
bool lacks_authorizer(const Config& config, std::string_view key);

// `listener` names a listener of this node, or the listener of the controllers.
SecurityProtocol protocol_of(const Config& config, const std::string& listener);

// Returns the settings for one listener: each key with the prefix listener.name.NAME. replaces the
// key without it.
Properties listener_settings(Properties all, const std::string& listener);

}  // namespace glasslog::broker
