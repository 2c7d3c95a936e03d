#pragma once

// AlterShareGroupOffsets (API key 91): sets the start offsets of a share group (KIP-932).

#include "core/protocol/api.hpp"
#include "core/protocol/codec/walk.hpp"
#include "core/protocol/errors.hpp"

namespace glasslog::protocol {

// The group must have no members.
struct AlterShareGroupOffsetsRequest {
    static constexpr std::string_view message_name = "AlterShareGroupOffsetsRequest";
    static constexpr MessageKind kind = MessageKind::request;
    static constexpr ApiKey key{91};
    static constexpr ListenerKinds listener_kinds = on_brokers;
    using Response = struct AlterShareGroupOffsetsResponse;
    static constexpr VersionRange versions{0, 0};
    static constexpr Version flexible_from{0};

    struct Partition {
        PartitionIndex partition_index;
        Offset start_offset;

        static void walk(auto& self, auto& w) {
            w.field("partition_index", self.partition_index);
            w.field("start_offset", self.start_offset);
        }

        friend bool operator==(const Partition&, const Partition&) = default;
    };

    struct Topic {
        std::string topic_name;
        std::vector<Partition> partitions;

        static void walk(auto& self, auto& w) {
            w.field("topic_name", self.topic_name);
            w.array("partitions", self.partitions);
        }

        friend bool operator==(const Topic&, const Topic&) = default;
    };

    std::string group_id;
    std::vector<Topic> topics;

    static void walk(auto& self, auto& w) {
        w.field("group_id", self.group_id);
        w.array("topics", self.topics);
    }

    friend bool operator==(const AlterShareGroupOffsetsRequest&,
                           const AlterShareGroupOffsetsRequest&) = default;
};

// error_code concerns the group; each partition has its own.
struct AlterShareGroupOffsetsResponse {
    static constexpr std::string_view message_name = "AlterShareGroupOffsetsResponse";
    static constexpr MessageKind kind = MessageKind::response;
    static constexpr ApiKey key = AlterShareGroupOffsetsRequest::key;
    static constexpr VersionRange versions{0, 0};
    static constexpr Version flexible_from{0};

    struct Partition {
        PartitionIndex partition_index;
        WireError error_code = WireError::none;
        std::optional<std::string> error_message;

        static void walk(auto& self, auto& w) {
            w.field("partition_index", self.partition_index);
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

    friend bool operator==(const AlterShareGroupOffsetsResponse&,
                           const AlterShareGroupOffsetsResponse&) = default;
};

}  // namespace glasslog::protocol
