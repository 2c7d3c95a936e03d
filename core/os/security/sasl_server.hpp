#pragma once

// Authenticates clients by name and password, with the mechanisms of GNU SASL. No mechanism
// negotiates a security layer: use TLS for that.

#include "core/os/security/jaas.hpp"
#include "core/protocol/sasl.hpp"

#include <cstdint>
#include <memory>

struct Gsasl;

namespace glasslog::os {

enum class SaslMechanism : std::uint8_t { digest_md5 };  // RFC 2831

struct SaslConfig {
    std::string service;  // "zookeeper"
    std::string realm;    // also the host name
    Passwords passwords;
};

// A server must outlive its exchanges.
class SaslServer {
public:
    explicit SaslServer(SaslConfig config);
    SaslServer(const SaslServer&) = delete;
    SaslServer& operator=(const SaslServer&) = delete;

    // Begins the exchange with one client. It rejects a client that asks to act as another user,
    // and every token after a success or a failure.
    protocol::SaslExchange begin(SaslMechanism mechanism);

private:
    SaslConfig config_;
    std::unique_ptr<Gsasl, void (*)(Gsasl*)> library_;
};

}  // namespace glasslog::os
