#pragma once

// CreateDelegationToken (API key 38): issues a secret with which a client can authenticate as its
// owner (KIP-48).

#include "core/protocol/api.hpp"
#include "core/protocol/codec/walk.hpp"
#include "core/protocol/errors.hpp"

namespace glasslog::protocol {

// A null owner means the sender. max_lifetime_ms: -1 for the limit of the broker.
struct CreateDelegationTokenRequest {
    static constexpr std::string_view message_name = "CreateDelegationTokenRequest";
    static constexpr MessageKind kind = MessageKind::request;
    static constexpr ApiKey key{38};
    static constexpr ListenerKinds listener_kinds = on_both;
    static constexpr bool is_forwarded = true;
    using Response = struct CreateDelegationTokenResponse;
    static constexpr VersionRange versions{1, 3};
    static constexpr Version flexible_from{2};

    struct Renewer {
        std::string principal_type;
        std::string principal_name;

        static void walk(auto& self, auto& w) {
            w.field("principal_type", self.principal_type);
            w.field("principal_name", self.principal_name);
        }

        friend bool operator==(const Renewer&, const Renewer&) = default;
    };

    std::optional<std::string> owner_principal_type;
    std::optional<std::string> owner_principal_name;
    std::vector<Renewer> renewers;
    std::int64_t max_lifetime_ms = 0;

    static void walk(auto& self, auto& w) {
        w.field("owner_principal_type", self.owner_principal_type, since(3) | nullable());
        w.field("owner_principal_name", self.owner_principal_name, since(3) | nullable());
        w.array("renewers", self.renewers);
        w.field("max_lifetime_ms", self.max_lifetime_ms);
    }

    friend bool operator==(const CreateDelegationTokenRequest&,
                           const CreateDelegationTokenRequest&) = default;
};

// token_id and hmac serve as the user name and password for SCRAM.
struct CreateDelegationTokenResponse {
    static constexpr std::string_view message_name = "CreateDelegationTokenResponse";
    static constexpr MessageKind kind = MessageKind::response;
    static constexpr ApiKey key = CreateDelegationTokenRequest::key;
    static constexpr VersionRange versions{1, 3};
    static constexpr Version flexible_from{2};

    WireError error_code = WireError::none;
    std::string principal_type;
    std::string principal_name;
    std::string token_requester_principal_type;
    std::string token_requester_principal_name;
    std::int64_t issue_timestamp_ms = 0;
    std::int64_t expiry_timestamp_ms = 0;
    std::int64_t max_timestamp_ms = 0;
    std::string token_id;
    Bytes hmac;
    std::int32_t throttle_time_ms = 0;

    static void walk(auto& self, auto& w) {
        w.field("error_code", self.error_code);
        w.field("principal_type", self.principal_type);
        w.field("principal_name", self.principal_name);
        w.field("token_requester_principal_type", self.token_requester_principal_type, since(3));
        w.field("token_requester_principal_name", self.token_requester_principal_name, since(3));
        w.field("issue_timestamp_ms", self.issue_timestamp_ms);
        w.field("expiry_timestamp_ms", self.expiry_timestamp_ms);
        w.field("max_timestamp_ms", self.max_timestamp_ms);
        w.field("token_id", self.token_id);
        w.field("hmac", self.hmac, secret());
        w.field("throttle_time_ms", self.throttle_time_ms);
    }

    friend bool operator==(const CreateDelegationTokenResponse&,
                           const CreateDelegationTokenResponse&) = default;
};

}  // namespace glasslog::protocol
