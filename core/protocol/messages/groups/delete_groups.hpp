#pragma once

// DeleteGroups (API key 42): deletes groups with their offsets (KIP-229).

#include "core/protocol/api.hpp"
#include "core/protocol/codec/walk.hpp"
#include "core/protocol/errors.hpp"

namespace glasslog::protocol {

// groups_names: the ids of the groups.
struct DeleteGroupsRequest {
    static constexpr std::string_view message_name = "DeleteGroupsRequest";
    static constexpr MessageKind kind = MessageKind::request;
    static constexpr ApiKey key{42};
    static constexpr ListenerKinds listener_kinds = on_brokers;
    using Response = struct DeleteGroupsResponse;
    static constexpr VersionRange versions{0, 3};
    static constexpr Version flexible_from{2};

    std::vector<std::string> groups_names;

    static void walk(auto& self, auto& w) { w.array("groups_names", self.groups_names); }

    friend bool operator==(const DeleteGroupsRequest&, const DeleteGroupsRequest&) = default;
};

// A group with members gets NON_EMPTY_GROUP.
struct DeleteGroupsResponse {
    static constexpr std::string_view message_name = "DeleteGroupsResponse";
    static constexpr MessageKind kind = MessageKind::response;
    static constexpr ApiKey key = DeleteGroupsRequest::key;
    static constexpr VersionRange versions{0, 3};
    static constexpr Version flexible_from{2};

    struct Result {
        std::string group_id;
        WireError error_code = WireError::none;
        std::optional<std::string> error_message;

        static void walk(auto& self, auto& w) {
            w.field("group_id", self.group_id);
            w.field("error_code", self.error_code);
            w.field("error_message", self.error_message, since(3) | nullable());
        }

        friend bool operator==(const Result&, const Result&) = default;
    };

    std::int32_t throttle_time_ms = 0;
    std::vector<Result> results;

    static void walk(auto& self, auto& w) {
        w.field("throttle_time_ms", self.throttle_time_ms);
        w.array("results", self.results);
    }

    friend bool operator==(const DeleteGroupsResponse&, const DeleteGroupsResponse&) = default;
};

}  // namespace glasslog::protocol
