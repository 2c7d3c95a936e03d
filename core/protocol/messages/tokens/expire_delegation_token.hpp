#pragma once

// ExpireDelegationToken (API key 40): shortens the life of a token (KIP-48).

#include "core/protocol/api.hpp"
#include "core/protocol/codec/walk.hpp"
#include "core/protocol/errors.hpp"

namespace glasslog::protocol {

// A negative period removes the token immediately.
struct ExpireDelegationTokenRequest {
    static constexpr std::string_view message_name = "ExpireDelegationTokenRequest";
    static constexpr MessageKind kind = MessageKind::request;
    static constexpr ApiKey key{40};
    static constexpr ListenerKinds listener_kinds = on_both;
    static constexpr bool is_forwarded = true;
    using Response = struct ExpireDelegationTokenResponse;
    static constexpr VersionRange versions{1, 2};
    static constexpr Version flexible_from{2};

    Bytes hmac;
    std::int64_t expiry_time_period_ms = 0;

    static void walk(auto& self, auto& w) {
        w.field("hmac", self.hmac, secret());
        w.field("expiry_time_period_ms", self.expiry_time_period_ms);
    }

    friend bool operator==(const ExpireDelegationTokenRequest&,
                           const ExpireDelegationTokenRequest&) = default;
};

// expiry_timestamp_ms: since 1970 UTC.
struct ExpireDelegationTokenResponse {
    static constexpr std::string_view message_name = "ExpireDelegationTokenResponse";
    static constexpr MessageKind kind = MessageKind::response;
    static constexpr ApiKey key = ExpireDelegationTokenRequest::key;
    static constexpr VersionRange versions{1, 2};
    static constexpr Version flexible_from{2};

    WireError error_code = WireError::none;
    std::int64_t expiry_timestamp_ms = 0;
    std::int32_t throttle_time_ms = 0;

    static void walk(auto& self, auto& w) {
        w.field("error_code", self.error_code);
        w.field("expiry_timestamp_ms", self.expiry_timestamp_ms);
        w.field("throttle_time_ms", self.throttle_time_ms);
    }

    friend bool operator==(const ExpireDelegationTokenResponse&,
                           const ExpireDelegationTokenResponse&) = default;
};

}  // namespace glasslog::protocol
