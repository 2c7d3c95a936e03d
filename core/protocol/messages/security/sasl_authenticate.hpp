#pragma once

// SaslAuthenticate (API key 36): one step of the selected mechanism (KIP-152).

#include "core/protocol/api.hpp"
#include "core/protocol/codec/walk.hpp"
#include "core/protocol/errors.hpp"

namespace glasslog::protocol {

// auth_bytes: the token of the client, which can contain a password.
struct SaslAuthenticateRequest {
    static constexpr std::string_view message_name = "SaslAuthenticateRequest";
    static constexpr MessageKind kind = MessageKind::request;
    static constexpr ApiKey key{36};
    static constexpr ListenerKinds listener_kinds = on_both;
    using Response = struct SaslAuthenticateResponse;
    static constexpr VersionRange versions{0, 2};
    static constexpr Version flexible_from{2};

    Bytes auth_bytes;

    static void walk(auto& self, auto& w) { w.field("auth_bytes", self.auth_bytes, secret()); }

    friend bool operator==(const SaslAuthenticateRequest&,
                           const SaslAuthenticateRequest&) = default;
};

// session_lifetime_ms: the client must authenticate again within this time; 0 for no limit
// (KIP-368).
struct SaslAuthenticateResponse {
    static constexpr std::string_view message_name = "SaslAuthenticateResponse";
    static constexpr MessageKind kind = MessageKind::response;
    static constexpr ApiKey key = SaslAuthenticateRequest::key;
    static constexpr VersionRange versions{0, 2};
    static constexpr Version flexible_from{2};

    WireError error_code = WireError::none;
    std::optional<std::string> error_message;
    Bytes auth_bytes;
    std::int64_t session_lifetime_ms = 0;

    static void walk(auto& self, auto& w) {
        w.field("error_code", self.error_code);
        w.field("error_message", self.error_message, nullable());
        w.field("auth_bytes", self.auth_bytes, secret());
        w.field("session_lifetime_ms", self.session_lifetime_ms, since(1));
    }

    friend bool operator==(const SaslAuthenticateResponse&,
                           const SaslAuthenticateResponse&) = default;
};

}  // namespace glasslog::protocol
