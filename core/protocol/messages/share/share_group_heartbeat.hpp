#pragma once

// ShareGroupHeartbeat (API key 76): joins a share group, stays in it, or leaves it (KIP-932).

#include "core/protocol/api.hpp"
#include "core/protocol/codec/walk.hpp"
#include "core/protocol/errors.hpp"

namespace glasslog::protocol {

// member_epoch: 0 joins, -1 leaves. Null means unchanged.
struct ShareGroupHeartbeatRequest {
    static constexpr std::string_view message_name = "ShareGroupHeartbeatRequest";
    static constexpr MessageKind kind = MessageKind::request;
    static constexpr ApiKey key{76};
    static constexpr ListenerKinds listener_kinds = on_brokers;
    using Response = struct ShareGroupHeartbeatResponse;
    static constexpr VersionRange versions{1, 1};
    static constexpr Version flexible_from{0};

    std::string group_id;
    std::string member_id;
    std::int32_t member_epoch = 0;
    std::optional<std::string> rack_id;
    std::optional<std::vector<std::string>> subscribed_topic_names;

    static void walk(auto& self, auto& w) {
        w.field("group_id", self.group_id);
        w.field("member_id", self.member_id);
        w.field("member_epoch", self.member_epoch);
        w.field("rack_id", self.rack_id, nullable());
        w.array("subscribed_topic_names", self.subscribed_topic_names, nullable());
    }

    friend bool operator==(const ShareGroupHeartbeatRequest&,
                           const ShareGroupHeartbeatRequest&) = default;
};

// assignment: null if unchanged. Several members can have the same partition.
struct ShareGroupHeartbeatResponse {
    static constexpr std::string_view message_name = "ShareGroupHeartbeatResponse";
    static constexpr MessageKind kind = MessageKind::response;
    static constexpr ApiKey key = ShareGroupHeartbeatRequest::key;
    static constexpr VersionRange versions{1, 1};
    static constexpr Version flexible_from{0};

    struct TopicPartitions {
        Uuid topic_id;
        std::vector<PartitionIndex> partitions;

        static void walk(auto& self, auto& w) {
            w.field("topic_id", self.topic_id);
            w.array("partitions", self.partitions);
        }

        friend bool operator==(const TopicPartitions&, const TopicPartitions&) = default;
    };

    struct Assignment {
        std::vector<TopicPartitions> topic_partitions;

        static void walk(auto& self, auto& w) {
            w.array("topic_partitions", self.topic_partitions);
        }

        friend bool operator==(const Assignment&, const Assignment&) = default;
    };

    std::int32_t throttle_time_ms = 0;
    WireError error_code = WireError::none;
    std::optional<std::string> error_message;
    std::optional<std::string> member_id;
    std::int32_t member_epoch = 0;
    std::int32_t heartbeat_interval_ms = 0;
    std::optional<Assignment> assignment;

    static void walk(auto& self, auto& w) {
        w.field("throttle_time_ms", self.throttle_time_ms);
        w.field("error_code", self.error_code);
        w.field("error_message", self.error_message, nullable());
        w.field("member_id", self.member_id, nullable());
        w.field("member_epoch", self.member_epoch);
        w.field("heartbeat_interval_ms", self.heartbeat_interval_ms);
        w.field("assignment", self.assignment, nullable());
    }

    friend bool operator==(const ShareGroupHeartbeatResponse&,
                           const ShareGroupHeartbeatResponse&) = default;
};

}  // namespace glasslog::protocol
