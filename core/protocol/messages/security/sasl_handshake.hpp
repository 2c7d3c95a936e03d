#pragma once

// SaslHandshake (API key 17): selects the mechanism of authentication (KIP-43).

#include "core/protocol/api.hpp"
#include "core/protocol/codec/walk.hpp"
#include "core/protocol/errors.hpp"

namespace glasslog::protocol {

// mechanism: such as "PLAIN". After version 1 the tokens are sent in requests, after version 0 in
// frames without a header.
struct SaslHandshakeRequest {
    static constexpr std::string_view message_name = "SaslHandshakeRequest";
    static constexpr MessageKind kind = MessageKind::request;
    static constexpr ApiKey key{17};
    static constexpr ListenerKinds listener_kinds = on_both;
    using Response = struct SaslHandshakeResponse;
    static constexpr VersionRange versions{0, 1};
    static constexpr Version flexible_from = never_flexible;

    std::string mechanism;

    static void walk(auto& self, auto& w) { w.field("mechanism", self.mechanism); }

    friend bool operator==(const SaslHandshakeRequest&, const SaslHandshakeRequest&) = default;
};

// mechanisms: those that the listener offers.
struct SaslHandshakeResponse {
    static constexpr std::string_view message_name = "SaslHandshakeResponse";
    static constexpr MessageKind kind = MessageKind::response;
    static constexpr ApiKey key = SaslHandshakeRequest::key;
    static constexpr VersionRange versions{0, 1};
    static constexpr Version flexible_from = never_flexible;

    WireError error_code = WireError::none;
    std::vector<std::string> mechanisms;

    static void walk(auto& self, auto& w) {
        w.field("error_code", self.error_code);
        w.array("mechanisms", self.mechanisms);
    }

    friend bool operator==(const SaslHandshakeResponse&, const SaslHandshakeResponse&) = default;
};

}  // namespace glasslog::protocol
