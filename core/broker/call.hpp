#pragma once

// Call: a decoded request with its version, client and listener, and the responder for its
// response.

#include "core/base/payload.hpp"
#include "core/protocol/codec.hpp"
#include "core/rpc/server.hpp"

#include <optional>
#include <string>

namespace glasslog::broker {

template <typename Body>
struct Call {
    Body body;
    protocol::Version version;
    std::string client_id;         // empty if null
    std::string client_host;       // its IP address
    std::string listener;          // name of the listener that received the request
    std::uint64_t connection = 0;  // rpc::ConnectionFacts::id
    runtime::EventId event;
    rpc::Responder responder;

    template <typename Response>
    void answer(const Response& response) {
        responder.respond(protocol::encode(response, version));
    }
};

}  // namespace glasslog::broker
