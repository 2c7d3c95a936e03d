#pragma once

// DescribeShareGroupOffsets (API key 90): returns the progress of share groups (KIP-932).

#include "core/protocol/api.hpp"
#include "core/protocol/codec/walk.hpp"
#include "core/protocol/errors.hpp"

namespace glasslog::protocol {

// topics: null for all.
struct DescribeShareGroupOffsetsRequest {
    static constexpr std::string_view message_name = "DescribeShareGroupOffsetsRequest";
    static constexpr MessageKind kind = MessageKind::request;
    static constexpr ApiKey key{90};
    static constexpr ListenerKinds listener_kinds = on_brokers;
    using Response = struct DescribeShareGroupOffsetsResponse;
    static constexpr VersionRange versions{0, 1};
    static constexpr Version flexible_from{0};

    struct Topic {
        std::string topic_name;
        std::vector<PartitionIndex> partitions;

        static void walk(auto& self, auto& w) {
            w.field("topic_name", self.topic_name);
            w.array("partitions", self.partitions);
        }

        friend bool operator==(const Topic&, const Topic&) = default;
    };

    struct Group {
        std::string group_id;
        std::optional<std::vector<Topic>> topics;

        static void walk(auto& self, auto& w) {
            w.field("group_id", self.group_id);
            w.array("topics", self.topics, nullable());
        }

        friend bool operator==(const Group&, const Group&) = default;
    };

    std::vector<Group> groups;

    static void walk(auto& self, auto& w) { w.array("groups", self.groups); }

    friend bool operator==(const DescribeShareGroupOffsetsRequest&,
                           const DescribeShareGroupOffsetsRequest&) = default;
};

// lag: -1 if unknown.
struct DescribeShareGroupOffsetsResponse {
    static constexpr std::string_view message_name = "DescribeShareGroupOffsetsResponse";
    static constexpr MessageKind kind = MessageKind::response;
    static constexpr ApiKey key = DescribeShareGroupOffsetsRequest::key;
    static constexpr VersionRange versions{0, 1};
    static constexpr Version flexible_from{0};

    struct Partition {
        PartitionIndex partition_index;
        Offset start_offset;
        LeaderEpoch leader_epoch;
        std::int64_t lag = -1;
        WireError error_code = WireError::none;
        std::optional<std::string> error_message;

        static void walk(auto& self, auto& w) {
            w.field("partition_index", self.partition_index);
            w.field("start_offset", self.start_offset);
            w.field("leader_epoch", self.leader_epoch);
            w.field("lag", self.lag, since(1));
            w.field("error_code", self.error_code);
            w.field("error_message", self.error_message, nullable());
        }

        friend bool operator==(const Partition&, const Partition&) = default;
    };

    struct Topic {
        std::string topic_name;
        Uuid topic_id;
        std::vector<Partition> partitions;

        static void walk(auto& self, auto& w) {
            w.field("topic_name", self.topic_name);
            w.field("topic_id", self.topic_id);
            w.array("partitions", self.partitions);
        }

        friend bool operator==(const Topic&, const Topic&) = default;
    };

    struct Group {
        std::string group_id;
        std::vector<Topic> topics;
        WireError error_code = WireError::none;
        std::optional<std::string> error_message;

        static void walk(auto& self, auto& w) {
            w.field("group_id", self.group_id);
            w.array("topics", self.topics);
            w.field("error_code", self.error_code);
            w.field("error_message", self.error_message, nullable());
        }

        friend bool operator==(const Group&, const Group&) = default;
    };

    std::int32_t throttle_time_ms = 0;
    std::vector<Group> groups;

    static void walk(auto& self, auto& w) {
        w.field("throttle_time_ms", self.throttle_time_ms);
        w.array("groups", self.groups);
    }

    friend bool operator==(const DescribeShareGroupOffsetsResponse&,
                           const DescribeShareGroupOffsetsResponse&) = default;
};

}  // namespace glasslog::protocol
