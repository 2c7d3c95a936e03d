#pragma once

// The security protocols of a node's listeners (listener.security.protocol.map). TLS itself is in
// the transport that a Broker gets: cli/node/broker/node_security.

#include "core/broker/config/config.hpp"

namespace glasslog::broker {

// With Kafka's numbers.
enum class SecurityProtocol : std::int16_t {
    plaintext = 0,
    ssl = 1,
    sasl_plaintext = 2,
    sasl_ssl = 3
};

inline bool has_tls(SecurityProtocol protocol) {
    return protocol == SecurityProtocol::ssl || protocol == SecurityProtocol::sasl_ssl;
}

inline bool has_sasl(SecurityProtocol protocol) {
    return protocol >= SecurityProtocol::sasl_plaintext;
}

// Reads the settings of the authorizer and of delegation tokens, and rejects an unknown protocol.
// Called by config_from.
Expected<void, InputError> read_security(const std::string& where, Config& config);

// Returns true for a setting of the authorizer if the node has no authorizer.
bool lacks_authorizer(const Config& config, std::string_view key);

// listener: the name of one of this node, or of the listener of controllers.
SecurityProtocol protocol_of(const Config& config, const std::string& listener);

// The settings in which those with the prefix listener.name.NAME. have replaced those without.
Properties listener_settings(Properties all, const std::string& listener);

}  // namespace glasslog::broker
