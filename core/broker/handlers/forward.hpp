#pragma once

// Forwards requests that only the active controller can decide.

#include "core/broker/call.hpp"
#include "core/broker/reactor.hpp"

#include <utility>

namespace glasslog::broker {

// Calls `done` with the response of the active controller. The channel to the controller is on
// reactor 0. When too many requests are outstanding, `done` is dropped and the connection closes.
template <typename Body>
void ask_controller(Reactor& reactor,
                    Body body,
                    protocol::Version version,
                    Requester requester,
                    AnswerDone<typename Body::Response> done) {
    using Response = typename Body::Response;
    const bool is_asked = reactor.ask<Response>(
        ReactorId(0),
        [version,
         body = std::move(body),
         requester = std::move(requester)](Reactor& there, AnswerDone<Response> reply) mutable {
            there.control().forward(std::move(body),
                                    version,
                                    std::move(requester),
                                    std::move(reply));
        },
        std::move(done));
    ignore(is_asked, "the connection closes");
}

template <typename Body>
void forward_to_controller(Reactor& reactor, Call<Body> call) {
    auto body = std::move(call.body);
    const protocol::Version version = call.version;
    Requester requester = call.access.requester();
    ask_controller(reactor,
                   std::move(body),
                   version,
                   std::move(requester),
                   [call = std::move(call)](const typename Body::Response& response) mutable {
                       call.answer(response);
                   });
}

}  // namespace glasslog::broker
