#pragma once

// The listening sockets of a node. Its reactors share one socket for each endpoint, each with its
// own descriptor: the first reactor that accepts gets the connection, which is usually an idle
// reactor. With SO_REUSEPORT each reactor would have its own queue, but a second process could
// listen on the same port and receive some of the connections.

#include "core/base/ids.hpp"
#include "core/os/process.hpp"
#include "core/runtime/transport.hpp"

#include <memory>
#include <mutex>
#include <vector>

namespace glasslog::os {

class ListeningSockets {
public:
    // Allows one reactor to accept connections from the socket, until it is destroyed.
    class Share {
    public:
        Share(ListeningSockets& sockets, ReactorId reactor, runtime::Endpoint endpoint);
        ~Share();

        Share(const Share&) = delete;
        Share& operator=(const Share&) = delete;

        const runtime::Endpoint& endpoint() const { return endpoint_; }

    private:
        ListeningSockets& sockets_;
        ReactorId reactor_;
        runtime::Endpoint endpoint_;
    };

    struct Opened {
        Descriptor descriptor;  // listening and non-blocking
        int family = 0;         // AF_INET or AF_INET6
        std::unique_ptr<Share> share;
    };

    // Any thread may call this. Fails with IoCode::exists if another process or this reactor
    // already listens, and with IoCode::not_found if there is no such host.
    Expected<Opened, IoError> open(ReactorId reactor, const runtime::Endpoint& endpoint);

private:
    struct Socket {
        runtime::Endpoint endpoint;  // with the port that was bound
        Descriptor descriptor;
        int family = 0;
        std::vector<ReactorId> reactors;
    };

    Socket* find(const runtime::Endpoint& endpoint);
    void release(ReactorId reactor, const runtime::Endpoint& endpoint);

    std::mutex mutex_;  // guards sockets_
    std::vector<Socket> sockets_;
};

}  // namespace glasslog::os
