#pragma once

// NodeTransport: the transport of one reactor of a node, with the TLS and logins of its settings.

#include "cli/node/broker/node_security.hpp"

namespace glasslog::cli {

class NodeTransport final : public runtime::Transport {
public:
    NodeTransport(const runtime::Runtime& plain, const NodeSecurity& security);

    // The plain runtime with this transport.
    runtime::Runtime runtime() { return plain_.with(*this); }

    Expected<std::unique_ptr<runtime::Listener>, IoError> listen(
        const runtime::ListenerConfig& config) override;

    void connect(const runtime::Endpoint& endpoint, ConnectDone done) override {
        brokers_.connect(endpoint, std::move(done));
    }

    std::optional<runtime::Credentials> credentials() const override {
        return brokers_.credentials();
    }

    runtime::Transport& to_controllers() override { return controllers_; }

private:
    runtime::Runtime plain_;
    std::map<std::string, os::TlsTransport> listeners_;
    os::DialingTransport brokers_;
    os::DialingTransport controllers_;
};

}  // namespace glasslog::cli
