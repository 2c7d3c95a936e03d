#pragma once

// TLS over the transport of a reactor. connect() completes before the handshake, so an untrusted
// server shows as an error of the first read or write. A server's certificate must name the host.

#include "core/os/security/tls_context.hpp"
#include "core/runtime/gate.hpp"
#include "core/runtime/runtime.hpp"

namespace glasslog::os {

// The transport must outlive its listeners.
class TlsTransport final : public runtime::Transport {
public:
    TlsTransport(const runtime::Runtime& runtime, std::shared_ptr<const RenewableTls> context)
        : runtime_(runtime), context_(std::move(context)) {}

    TlsTransport(const runtime::Runtime& runtime, const TlsContext& context)
        : TlsTransport(runtime, std::make_shared<const RenewableTls>(context)) {}

    Expected<std::unique_ptr<runtime::Listener>, IoError> listen(
        const runtime::ListenerConfig& config) override;
    void connect(const runtime::Endpoint& endpoint, ConnectDone done) override;

    // The runtime with this transport in place of its own: a client that gets it uses TLS.
    runtime::Runtime secured_runtime() { return runtime_.with(*this); }

private:
    class TlsListener;

    ConnectDone securing(std::optional<std::string> server_name, ConnectDone done);

    runtime::Runtime runtime_;
    std::shared_ptr<const RenewableTls> context_;
    runtime::Gate gate_;
};

}  // namespace glasslog::os
