#pragma once

// DirectTransport: connects `glasslog up` itself to its nodes past the LinkProxy, so that it sees
// the cluster whatever links are cut.

#include "cli/up/scenario/link_proxy.hpp"

namespace glasslog::cli {

class DirectTransport final : public runtime::Transport {
public:
    explicit DirectTransport(const runtime::Runtime& real) : real_(real) {}

    // The real runtime with this transport.
    runtime::Runtime runtime() { return real_.with(*this); }

    Expected<std::unique_ptr<runtime::Listener>, IoError> listen(
        const runtime::ListenerConfig& config) override {
        return real_.transport.listen(config);
    }

    void connect(const runtime::Endpoint& endpoint, ConnectDone done) override {
        real_.transport.connect(hidden(endpoint), std::move(done));
    }

private:
    runtime::Runtime real_;
};

}  // namespace glasslog::cli
