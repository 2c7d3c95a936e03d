#pragma once

// RenewDelegationToken (API key 39): extends the life of a token (KIP-48).

#include "core/protocol/api.hpp"
#include "core/protocol/codec/walk.hpp"
#include "core/protocol/errors.hpp"

namespace glasslog::protocol {

// The token is identified by its secret.
struct RenewDelegationTokenRequest {
    static constexpr std::string_view message_name = "RenewDelegationTokenRequest";
    static constexpr MessageKind kind = MessageKind::request;
    static constexpr ApiKey key{39};
    static constexpr ListenerKinds listener_kinds = on_both;
    static constexpr bool is_forwarded = true;
    using Response = struct RenewDelegationTokenResponse;
    static constexpr VersionRange versions{1, 2};
    static constexpr Version flexible_from{2};

    Bytes hmac;
    std::int64_t renew_period_ms = 0;

    static void walk(auto& self, auto& w) {
        w.field("hmac", self.hmac, secret());
        w.field("renew_period_ms", self.renew_period_ms);
    }

    friend bool operator==(const RenewDelegationTokenRequest&,
                           const RenewDelegationTokenRequest&) = default;
};

// The new expiry is never after the maximum lifetime.
struct RenewDelegationTokenResponse {
    static constexpr std::string_view message_name = "RenewDelegationTokenResponse";
    static constexpr MessageKind kind = MessageKind::response;
    static constexpr ApiKey key = RenewDelegationTokenRequest::key;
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

    friend bool operator==(const RenewDelegationTokenResponse&,
                           const RenewDelegationTokenResponse&) = default;
};

}  // namespace glasslog::protocol
