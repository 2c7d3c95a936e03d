#pragma once

// TLS over the transport of a reactor. connect() completes before the handshake, so an untrusted
// server shows as an error of the first read or write. A server's certificate must name the host.

#include "core/os/security/tls_context.hpp"
#include "core/runtime/gate.hpp"
#include "core/runtime/runtime.hpp"
#include "core/runtime/secure_transport.hpp"

namespace glasslog::os {

// Must outlive its listeners, and `context` must outlive it.
class TlsTransport final : public runtime::SecureTransport {
public:
    TlsTransport(const runtime::Runtime& runtime, const TlsContext& context)
        : runtime_(runtime), context_(context) {}

    Expected<std::unique_ptr<runtime::Listener>, IoError> listen(
        const runtime::ListenerConfig& config) override;
    void connect(const runtime::Endpoint& endpoint, ConnectDone done) override;
    std::optional<std::string> peer_subject(const runtime::Connection& connection) const override;

    // The runtime with this transport in place of its own: a client that gets it uses TLS.
    runtime::Runtime secured_runtime();

private:
    class TlsListener;

    ConnectDone securing(std::optional<std::string> server_name, ConnectDone done);

    runtime::Runtime runtime_;
    const TlsContext& context_;
    runtime::Gate gate_;
};

}  // namespace glasslog::os
