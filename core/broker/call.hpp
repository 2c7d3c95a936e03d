#pragma once

// Call: a decoded request with its version, client and listener, and the responder for its
// response.

#include "core/base/payload.hpp"
#include "core/broker/quotas/ledger.hpp"
#include "core/broker/security/access.hpp"
#include "core/protocol/codec/codec.hpp"
#include "core/protocol/codec/first_error.hpp"
#include "core/rpc/server.hpp"

#include <optional>
#include <string>

namespace glasslog::broker {

template <typename Body>
struct Call {
    Body body;
    protocol::Version version;
    std::string client_id;  // empty if null
    Access access;
    std::string listener;          // name of the listener that received the request
    std::uint64_t connection = 0;  // rpc::ConnectionFacts::id
    Instant connected_at = {};     // rpc::ConnectionFacts::accepted_at
    runtime::EventId event;
    rpc::Responder responder;
    UniqueFunction<void(typename Body::Response&)> amend = {};  // see Screening

    // Adds the throttle time of the responder, if the response has a field for it.
    void answer(const typename Body::Response& response) {
        const std::int64_t throttle_ms = responder.throttle_time().milliseconds();
        const auto send = [this](const typename Body::Response& whole) {
            responder.respond(protocol::encode(whole, version),
                              static_cast<std::int16_t>(protocol::first_error(whole)));
        };
        if (!amend && throttle_ms == 0) return send(response);
        typename Body::Response changed = response;
        if (amend) amend(changed);
        if constexpr (requires { changed.throttle_time_ms; }) {
            if (throttle_ms > 0) changed.throttle_time_ms = static_cast<std::int32_t>(throttle_ms);
        }
        send(changed);
    }

    QuotaClient quota_client() const {
        return {client_id, metadata::user_of(access.requester().principal)};
    }
};

}  // namespace glasslog::broker
