#pragma once

// The certificates and rules of one side of TLS connections. Versions before TLS 1.2,
// renegotiation and the resumption of sessions are disabled.

#include "core/base/time.hpp"
#include "core/os/security/key_store.hpp"

#include <cstdint>
#include <mutex>
#include <optional>
#include <set>

namespace glasslog::os {

// Whether a server asks for a certificate. Even `want` rejects a client that presents an invalid
// one.
enum class ClientAuth : std::uint8_t { none, want, need };

struct TlsConfig {
    std::optional<StoreFile> key_store;    // a server needs it
    std::optional<StoreFile> trust_store;  // a client without it trusts the CAs of the system
    ClientAuth client_auth = ClientAuth::none;
    std::vector<std::string> protocols;      // "TLSv1.2", "TLSv1.3"; empty: both
    std::vector<std::string> cipher_suites;  // IANA's names, as in Java; empty: OpenSSL's defaults
    Duration handshake_timeout = Duration::seconds(10);
    bool checks_host_names = true;  // The chain of a server is checked in either case.
    std::string crl_path = {};      // a PEM file with revocation lists; empty: none
};

// A context is immutable. Copies share the certificates, and several reactors can use them.
class TlsContext {
public:
    // Reads the stores, which blocks.
    static Expected<TlsContext, InputError> create(const TlsConfig& config);

    SSL_CTX* get() const { return context_.get(); }

    ClientAuth client_auth() const { return client_auth_; }

    Duration handshake_timeout() const { return handshake_timeout_; }

    bool checks_host_names() const { return checks_host_names_; }

    // These return the subject and the subjectAltName entries of the context's own certificate.
    // Both are empty without a certificate.
    std::string subject() const;
    std::set<std::string> names() const;
    bool has_expired() const;

    // When the certificate expires, in Unix seconds. It is 0 without one.
    std::int64_t expiry_seconds() const;

private:
    explicit TlsContext(const TlsConfig& config);

    std::shared_ptr<SSL_CTX> context_;
    ClientAuth client_auth_;
    Duration handshake_timeout_;
    bool checks_host_names_;
};

// The context for new connections, which any thread can replace. Open connections keep theirs.
class RenewableTls {
public:
    explicit RenewableTls(TlsContext context) : context_(std::move(context)) {}

    TlsContext current() const {
        const std::scoped_lock lock(mutex_);
        return context_;
    }

    void renew(TlsContext context) {
        const std::scoped_lock lock(mutex_);
        context_ = std::move(context);
    }

private:
    mutable std::mutex mutex_;
    TlsContext context_;
};

}  // namespace glasslog::os
