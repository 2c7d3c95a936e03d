#pragma once

// SecureTransport: a Transport whose connections use TLS. An accepted connection does its handshake
// during the first read, so a slow peer does not delay the others.

#include "core/runtime/transport.hpp"

#include <optional>
#include <string>

namespace glasslog::runtime {

class SecureTransport : public Transport {
public:
    // The subject of the peer's verified certificate (RFC 2253): "CN=alice,O=example". Empty if it
    // has sent none, or before the first read has completed. connection: of this transport.
    virtual std::optional<std::string> peer_subject(const Connection& connection) const = 0;
};

}  // namespace glasslog::runtime
