#pragma once

// ShareGroupDescribe (API key 77): returns the members and assignments of share groups (KIP-932).

#include "core/protocol/api.hpp"
#include "core/protocol/codec/walk.hpp"
#include "core/protocol/errors.hpp"

#include <limits>

namespace glasslog::protocol {

// All groups must have the receiving broker as their coordinator.
struct ShareGroupDescribeRequest {
    static constexpr std::string_view message_name = "ShareGroupDescribeRequest";
    static constexpr MessageKind kind = MessageKind::request;
    static constexpr ApiKey key{77};
    static constexpr ListenerKinds listener_kinds = on_brokers;
    using Response = struct ShareGroupDescribeResponse;
    static constexpr VersionRange versions{1, 1};
    static constexpr Version flexible_from{0};

    std::vector<std::string> group_ids;
    bool include_authorized_operations = false;

    static void walk(auto& self, auto& w) {
        w.array("group_ids", self.group_ids);
        w.field("include_authorized_operations", self.include_authorized_operations);
    }

    friend bool operator==(const ShareGroupDescribeRequest&,
                           const ShareGroupDescribeRequest&) = default;
};

// One entry for each requested group.
struct ShareGroupDescribeResponse {
    static constexpr std::string_view message_name = "ShareGroupDescribeResponse";
    static constexpr MessageKind kind = MessageKind::response;
    static constexpr ApiKey key = ShareGroupDescribeRequest::key;
    static constexpr VersionRange versions{1, 1};
    static constexpr Version flexible_from{0};

    struct TopicPartitions {
        Uuid topic_id;
        std::string topic_name;
        std::vector<PartitionIndex> partitions;

        static void walk(auto& self, auto& w) {
            w.field("topic_id", self.topic_id);
            w.field("topic_name", self.topic_name);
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

    struct Member {
        std::string member_id;
        std::optional<std::string> rack_id;
        std::int32_t member_epoch = 0;
        std::string client_id;
        std::string client_host;
        std::vector<std::string> subscribed_topic_names;
        Assignment assignment;

        static void walk(auto& self, auto& w) {
            w.field("member_id", self.member_id);
            w.field("rack_id", self.rack_id, nullable());
            w.field("member_epoch", self.member_epoch);
            w.field("client_id", self.client_id);
            w.field("client_host", self.client_host);
            w.array("subscribed_topic_names", self.subscribed_topic_names);
            w.field("assignment", self.assignment);
        }

        friend bool operator==(const Member&, const Member&) = default;
    };

    struct Group {
        WireError error_code = WireError::none;
        std::optional<std::string> error_message;
        std::string group_id;
        std::string group_state;
        std::int32_t group_epoch = 0;
        std::int32_t assignment_epoch = 0;
        std::string assignor_name;
        std::vector<Member> members;
        std::int32_t authorized_operations = std::numeric_limits<std::int32_t>::min();

        static void walk(auto& self, auto& w) {
            w.field("error_code", self.error_code);
            w.field("error_message", self.error_message, nullable());
            w.field("group_id", self.group_id);
            w.field("group_state", self.group_state);
            w.field("group_epoch", self.group_epoch);
            w.field("assignment_epoch", self.assignment_epoch);
            w.field("assignor_name", self.assignor_name);
            w.array("members", self.members);
            w.field("authorized_operations", self.authorized_operations);
        }

        friend bool operator==(const Group&, const Group&) = default;
    };

    std::int32_t throttle_time_ms = 0;
    std::vector<Group> groups;

    static void walk(auto& self, auto& w) {
        w.field("throttle_time_ms", self.throttle_time_ms);
        w.array("groups", self.groups);
    }

    friend bool operator==(const ShareGroupDescribeResponse&,
                           const ShareGroupDescribeResponse&) = default;
};

}  // namespace glasslog::protocol
