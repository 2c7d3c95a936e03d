#pragma once

// The TCP connections of one reactor.

#include "core/os/network/os_listener.hpp"
#include "core/runtime/transport.hpp"

#include <boost/asio/ip/tcp.hpp>

#include <cstdint>

namespace glasslog::os {

class OsTransport final : public runtime::Transport {
public:
    struct Place {
        NodeId node = no_node;
        ReactorId reactor;
        std::int32_t reactor_count = 1;
    };

    // The reactors of the node share `listening`.
    OsTransport(OsExecutor& executor, ListeningSockets& listening, Place place);

    Expected<std::unique_ptr<runtime::Listener>, IoError> listen(
        const runtime::ListenerConfig& config) override;

    void connect(const runtime::Endpoint& endpoint, ConnectDone done) override;

private:
    OsExecutor& executor_;
    ListeningSockets& listening_;
    ReactorId reactor_;
    ConnectionIds ids_;
    boost::asio::ip::tcp::resolver resolver_;  // starts a thread at the first host name
};

}  // namespace glasslog::os
