#pragma once

// ObservedTransport: the transport of a ZooKeeper client, which shows every frame to the properties
// at the moment when the client writes or reads it. It changes neither bytes nor times.

#include "core/runtime/transport.hpp"
#include "sim/language/server_properties.hpp"
#include "sim/properties/zookeeper/ensemble_checks.hpp"

namespace glasslog::sim {

class ObservedTransport final : public runtime::Transport {
public:
    ObservedTransport(runtime::Transport& inner, zk::EnsembleChecks& checks)
        : inner_(inner), checks_(checks) {}

    Expected<std::unique_ptr<runtime::Listener>, IoError> listen(
        const runtime::ListenerConfig& config) override {
        return inner_.listen(config);
    }

    // Only connections to ensemble_port are observed.
    void connect(const runtime::Endpoint& endpoint, ConnectDone done) override;

private:
    class Connection;

    runtime::Transport& inner_;
    zk::EnsembleChecks& checks_;
};

}  // namespace glasslog::sim
