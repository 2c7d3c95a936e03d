#pragma once

// The certificates and rules of one side of TLS connections. Versions before TLS 1.2,
// renegotiation and the resumption of sessions are disabled.

#include "core/base/time.hpp"
#include "core/os/security/key_store.hpp"

#include <cstdint>
#include <optional>

namespace glasslog::os {

// Whether a server asks for a certificate. A client with an invalid one is rejected also by `want`.
enum class ClientAuth : std::uint8_t { none, want, need };

struct TlsConfig {
    std::optional<StoreFile> key_store;    // a server needs it
    std::optional<StoreFile> trust_store;  // a client without it trusts the CAs of the system
    ClientAuth client_auth = ClientAuth::none;
    std::vector<std::string> protocols;      // "TLSv1.2", "TLSv1.3"; empty: both
    std::vector<std::string> cipher_suites;  // IANA's names, as in Java; empty: OpenSSL's defaults
    Duration handshake_timeout = Duration::seconds(10);
};

// Several reactors can share one.
class TlsContext {
public:
    // Reads the stores, which blocks.
    static Expected<TlsContext, InputError> create(const TlsConfig& config);

    SSL_CTX* get() const { return context_.get(); }

    ClientAuth client_auth() const { return client_auth_; }

    Duration handshake_timeout() const { return handshake_timeout_; }

private:
    explicit TlsContext(const TlsConfig& config);

    std::unique_ptr<SSL_CTX, void (*)(SSL_CTX*)> context_;
    ClientAuth client_auth_;
    Duration handshake_timeout_;
};

}  // namespace glasslog::os
