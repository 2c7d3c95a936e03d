#pragma once

// DeleteShareGroupOffsets (API key 92): removes the progress of a share group in topics (KIP-932).

#include "core/protocol/api.hpp"
#include "core/protocol/codec/walk.hpp"
#include "core/protocol/errors.hpp"

namespace glasslog::protocol {

// The group must have no members.
struct DeleteShareGroupOffsetsRequest {
    static constexpr std::string_view message_name = "DeleteShareGroupOffsetsRequest";
    static constexpr MessageKind kind = MessageKind::request;
    static constexpr ApiKey key{92};
    static constexpr ListenerKinds listener_kinds = on_brokers;
    using Response = struct DeleteShareGroupOffsetsResponse;
    static constexpr VersionRange versions{0, 0};
    static constexpr Version flexible_from{0};

    struct Topic {
        std::string topic_name;

        static void walk(auto& self, auto& w) { w.field("topic_name", self.topic_name); }

        friend bool operator==(const Topic&, const Topic&) = default;
    };

    std::string group_id;
    std::vector<Topic> topics;

    static void walk(auto& self, auto& w) {
        w.field("group_id", self.group_id);
        w.array("topics", self.topics);
    }

    friend bool operator==(const DeleteShareGroupOffsetsRequest&,
                           const DeleteShareGroupOffsetsRequest&) = default;
};

// error_code concerns the group; each topic has its own.
struct DeleteShareGroupOffsetsResponse {
    static constexpr std::string_view message_name = "DeleteShareGroupOffsetsResponse";
    static constexpr MessageKind kind = MessageKind::response;
    static constexpr ApiKey key = DeleteShareGroupOffsetsRequest::key;
    static constexpr VersionRange versions{0, 0};
    static constexpr Version flexible_from{0};

    struct Topic {
        std::string topic_name;
        Uuid topic_id;
        WireError error_code = WireError::none;
        std::optional<std::string> error_message;

        static void walk(auto& self, auto& w) {
            w.field("topic_name", self.topic_name);
            w.field("topic_id", self.topic_id);
            w.field("error_code", self.error_code);
            w.field("error_message", self.error_message, nullable());
        }

        friend bool operator==(const Topic&, const Topic&) = default;
    };

    std::int32_t throttle_time_ms = 0;
    WireError error_code = WireError::none;
    std::optional<std::string> error_message;
    std::vector<Topic> responses;

    static void walk(auto& self, auto& w) {
        w.field("throttle_time_ms", self.throttle_time_ms);
        w.field("error_code", self.error_code);
        w.field("error_message", self.error_message, nullable());
        w.array("responses", self.responses);
    }

    friend bool operator==(const DeleteShareGroupOffsetsResponse&,
                           const DeleteShareGroupOffsetsResponse&) = default;
};

}  // namespace glasslog::protocol
