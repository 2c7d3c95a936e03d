#pragma once

// CreateAcls (API key 30): adds access control entries (KIP-140).

#include "core/protocol/api.hpp"
#include "core/protocol/codec/walk.hpp"
#include "core/protocol/errors.hpp"

namespace glasslog::protocol {

// resource_pattern_type: 3 literal, 4 prefix. permission_type: 2 deny, 3 allow.
struct CreateAclsRequest {
    static constexpr std::string_view message_name = "CreateAclsRequest";
    static constexpr MessageKind kind = MessageKind::request;
    static constexpr ApiKey key{30};
    static constexpr ListenerKinds listener_kinds = on_both;
    static constexpr bool is_forwarded = true;
    using Response = struct CreateAclsResponse;
    static constexpr VersionRange versions{1, 3};
    static constexpr Version flexible_from{2};

    struct Creation {
        std::int8_t resource_type = 0;
        std::string resource_name;
        std::int8_t resource_pattern_type = 3;
        std::string principal;
        std::string host;
        std::int8_t operation = 0;
        std::int8_t permission_type = 0;

        static void walk(auto& self, auto& w) {
            w.field("resource_type", self.resource_type);
            w.field("resource_name", self.resource_name);
            w.field("resource_pattern_type", self.resource_pattern_type);
            w.field("principal", self.principal);
            w.field("host", self.host);
            w.field("operation", self.operation);
            w.field("permission_type", self.permission_type);
        }

        friend bool operator==(const Creation&, const Creation&) = default;
    };

    std::vector<Creation> creations;

    static void walk(auto& self, auto& w) { w.array("creations", self.creations); }

    CreateAclsResponse error_response(WireError error, std::string_view message) const;

    friend bool operator==(const CreateAclsRequest&, const CreateAclsRequest&) = default;
};

// One result for each creation, in the order of the request.
struct CreateAclsResponse {
    static constexpr std::string_view message_name = "CreateAclsResponse";
    static constexpr MessageKind kind = MessageKind::response;
    static constexpr ApiKey key = CreateAclsRequest::key;
    static constexpr VersionRange versions{1, 3};
    static constexpr Version flexible_from{2};

    struct Result {
        WireError error_code = WireError::none;
        std::optional<std::string> error_message;

        static void walk(auto& self, auto& w) {
            w.field("error_code", self.error_code);
            w.field("error_message", self.error_message, nullable());
        }

        friend bool operator==(const Result&, const Result&) = default;
    };

    std::int32_t throttle_time_ms = 0;
    std::vector<Result> results;

    static void walk(auto& self, auto& w) {
        w.field("throttle_time_ms", self.throttle_time_ms);
        w.array("results", self.results);
    }

    friend bool operator==(const CreateAclsResponse&, const CreateAclsResponse&) = default;
};

inline CreateAclsResponse CreateAclsRequest::error_response(WireError error,
                                                            std::string_view message) const {
    CreateAclsResponse response;
    response.results.assign(creations.size(), {error, std::string(message)});
    return response;
}

}  // namespace glasslog::protocol
