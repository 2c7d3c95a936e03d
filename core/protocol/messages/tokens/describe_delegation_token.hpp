#pragma once

// DescribeDelegationToken (API key 41): returns tokens with their secrets (KIP-48).

#include "core/protocol/api.hpp"
#include "core/protocol/codec/walk.hpp"
#include "core/protocol/errors.hpp"

namespace glasslog::protocol {

// owners: null for all tokens that the sender may see.
struct DescribeDelegationTokenRequest {
    static constexpr std::string_view message_name = "DescribeDelegationTokenRequest";
    static constexpr MessageKind kind = MessageKind::request;
    static constexpr ApiKey key{41};
    static constexpr ListenerKinds listener_kinds = on_both;
    static constexpr ListenerKinds served_on = on_brokers;
    using Response = struct DescribeDelegationTokenResponse;
    static constexpr VersionRange versions{1, 3};
    static constexpr Version flexible_from{2};

    struct Owner {
        std::string principal_type;
        std::string principal_name;

        static void walk(auto& self, auto& w) {
            w.field("principal_type", self.principal_type);
            w.field("principal_name", self.principal_name);
        }

        friend bool operator==(const Owner&, const Owner&) = default;
    };

    std::optional<std::vector<Owner>> owners;

    static void walk(auto& self, auto& w) { w.array("owners", self.owners, nullable()); }

    friend bool operator==(const DescribeDelegationTokenRequest&,
                           const DescribeDelegationTokenRequest&) = default;
};

// Timestamps: milliseconds since 1970 UTC.
struct DescribeDelegationTokenResponse {
    static constexpr std::string_view message_name = "DescribeDelegationTokenResponse";
    static constexpr MessageKind kind = MessageKind::response;
    static constexpr ApiKey key = DescribeDelegationTokenRequest::key;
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

    struct Token {
        std::string principal_type;
        std::string principal_name;
        std::string token_requester_principal_type;
        std::string token_requester_principal_name;
        std::int64_t issue_timestamp = 0;
        std::int64_t expiry_timestamp = 0;
        std::int64_t max_timestamp = 0;
        std::string token_id;
        Bytes hmac;
        std::vector<Renewer> renewers;

        static void walk(auto& self, auto& w) {
            w.field("principal_type", self.principal_type);
            w.field("principal_name", self.principal_name);
            w.field("token_requester_principal_type",
                    self.token_requester_principal_type,
                    since(3));
            w.field("token_requester_principal_name",
                    self.token_requester_principal_name,
                    since(3));
            w.field("issue_timestamp", self.issue_timestamp);
            w.field("expiry_timestamp", self.expiry_timestamp);
            w.field("max_timestamp", self.max_timestamp);
            w.field("token_id", self.token_id);
            w.field("hmac", self.hmac, secret());
            w.array("renewers", self.renewers);
        }

        friend bool operator==(const Token&, const Token&) = default;
    };

    WireError error_code = WireError::none;
    std::vector<Token> tokens;
    std::int32_t throttle_time_ms = 0;

    static void walk(auto& self, auto& w) {
        w.field("error_code", self.error_code);
        w.array("tokens", self.tokens);
        w.field("throttle_time_ms", self.throttle_time_ms);
    }

    friend bool operator==(const DescribeDelegationTokenResponse&,
                           const DescribeDelegationTokenResponse&) = default;
};

}  // namespace glasslog::protocol
