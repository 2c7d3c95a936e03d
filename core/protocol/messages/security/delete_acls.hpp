#pragma once

// DeleteAcls (API key 31): removes the access control entries that match filters (KIP-140).

#include "core/protocol/api.hpp"
#include "core/protocol/codec/walk.hpp"
#include "core/protocol/errors.hpp"

namespace glasslog::protocol {

// A null string and the number 1 match everything.
struct DeleteAclsRequest {
    static constexpr std::string_view message_name = "DeleteAclsRequest";
    static constexpr MessageKind kind = MessageKind::request;
    static constexpr ApiKey key{31};
    static constexpr ListenerKinds listener_kinds = on_both;
    static constexpr bool is_forwarded = true;
    using Response = struct DeleteAclsResponse;
    static constexpr VersionRange versions{1, 3};
    static constexpr Version flexible_from{2};

    struct Filter {
        std::int8_t resource_type_filter = 0;
        std::optional<std::string> resource_name_filter;
        std::int8_t pattern_type_filter = 3;
        std::optional<std::string> principal_filter;
        std::optional<std::string> host_filter;
        std::int8_t operation = 0;
        std::int8_t permission_type = 0;

        static void walk(auto& self, auto& w) {
            w.field("resource_type_filter", self.resource_type_filter);
            w.field("resource_name_filter", self.resource_name_filter, nullable());
            w.field("pattern_type_filter", self.pattern_type_filter);
            w.field("principal_filter", self.principal_filter, nullable());
            w.field("host_filter", self.host_filter, nullable());
            w.field("operation", self.operation);
            w.field("permission_type", self.permission_type);
        }

        friend bool operator==(const Filter&, const Filter&) = default;
    };

    std::vector<Filter> filters;

    static void walk(auto& self, auto& w) { w.array("filters", self.filters); }

    DeleteAclsResponse error_response(WireError error, std::string_view message) const;

    friend bool operator==(const DeleteAclsRequest&, const DeleteAclsRequest&) = default;
};

// One result for each filter, with the removed entries.
struct DeleteAclsResponse {
    static constexpr std::string_view message_name = "DeleteAclsResponse";
    static constexpr MessageKind kind = MessageKind::response;
    static constexpr ApiKey key = DeleteAclsRequest::key;
    static constexpr VersionRange versions{1, 3};
    static constexpr Version flexible_from{2};

    struct Acl {
        WireError error_code = WireError::none;
        std::optional<std::string> error_message;
        std::int8_t resource_type = 0;
        std::string resource_name;
        std::int8_t pattern_type = 3;
        std::string principal;
        std::string host;
        std::int8_t operation = 0;
        std::int8_t permission_type = 0;

        static void walk(auto& self, auto& w) {
            w.field("error_code", self.error_code);
            w.field("error_message", self.error_message, nullable());
            w.field("resource_type", self.resource_type);
            w.field("resource_name", self.resource_name);
            w.field("pattern_type", self.pattern_type);
            w.field("principal", self.principal);
            w.field("host", self.host);
            w.field("operation", self.operation);
            w.field("permission_type", self.permission_type);
        }

        friend bool operator==(const Acl&, const Acl&) = default;
    };

    struct Result {
        WireError error_code = WireError::none;
        std::optional<std::string> error_message;
        std::vector<Acl> matching_acls;

        static void walk(auto& self, auto& w) {
            w.field("error_code", self.error_code);
            w.field("error_message", self.error_message, nullable());
            w.array("matching_acls", self.matching_acls);
        }

        friend bool operator==(const Result&, const Result&) = default;
    };

    std::int32_t throttle_time_ms = 0;
    std::vector<Result> filter_results;

    static void walk(auto& self, auto& w) {
        w.field("throttle_time_ms", self.throttle_time_ms);
        w.array("filter_results", self.filter_results);
    }

    friend bool operator==(const DeleteAclsResponse&, const DeleteAclsResponse&) = default;
};

inline DeleteAclsResponse DeleteAclsRequest::error_response(WireError error,
                                                            std::string_view message) const {
    DeleteAclsResponse response;
    response.filter_results.assign(filters.size(), {error, std::string(message), {}});
    return response;
}

}  // namespace glasslog::protocol
