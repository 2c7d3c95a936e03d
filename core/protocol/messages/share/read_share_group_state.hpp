#pragma once

// ReadShareGroupState (API key 84): the leader of a partition loads its delivery state (KIP-932).

#include "core/protocol/api.hpp"
#include "core/protocol/codec/walk.hpp"
#include "core/protocol/errors.hpp"

namespace glasslog::protocol {

// leader_epoch fences earlier leaders.
struct ReadShareGroupStateRequest {
    static constexpr std::string_view message_name = "ReadShareGroupStateRequest";
    static constexpr MessageKind kind = MessageKind::request;
    static constexpr ApiKey key{84};
    static constexpr ListenerKinds listener_kinds = on_brokers;
    using Response = struct ReadShareGroupStateResponse;
    static constexpr VersionRange versions{0, 0};
    static constexpr Version flexible_from{0};

    struct Partition {
        PartitionIndex partition;
        LeaderEpoch leader_epoch;

        static void walk(auto& self, auto& w) {
            w.field("partition", self.partition);
            w.field("leader_epoch", self.leader_epoch);
        }

        friend bool operator==(const Partition&, const Partition&) = default;
    };

    struct Topic {
        Uuid topic_id;
        std::vector<Partition> partitions;

        static void walk(auto& self, auto& w) {
            w.field("topic_id", self.topic_id);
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

    friend bool operator==(const ReadShareGroupStateRequest&,
                           const ReadShareGroupStateRequest&) = default;
};

// delivery_state: 0 available, 2 acknowledged, 4 archived.
struct ReadShareGroupStateResponse {
    static constexpr std::string_view message_name = "ReadShareGroupStateResponse";
    static constexpr MessageKind kind = MessageKind::response;
    static constexpr ApiKey key = ReadShareGroupStateRequest::key;
    static constexpr VersionRange versions{0, 0};
    static constexpr Version flexible_from{0};

    struct StateBatch {
        Offset first_offset;
        Offset last_offset;
        std::int8_t delivery_state = 0;
        std::int16_t delivery_count = 0;

        static void walk(auto& self, auto& w) {
            w.field("first_offset", self.first_offset);
            w.field("last_offset", self.last_offset);
            w.field("delivery_state", self.delivery_state);
            w.field("delivery_count", self.delivery_count);
        }

        friend bool operator==(const StateBatch&, const StateBatch&) = default;
    };

    struct Partition {
        PartitionIndex partition;
        WireError error_code = WireError::none;
        std::optional<std::string> error_message;
        std::int32_t state_epoch = 0;
        Offset start_offset;
        std::vector<StateBatch> state_batches;

        static void walk(auto& self, auto& w) {
            w.field("partition", self.partition);
            w.field("error_code", self.error_code);
            w.field("error_message", self.error_message, nullable());
            w.field("state_epoch", self.state_epoch);
            w.field("start_offset", self.start_offset);
            w.array("state_batches", self.state_batches);
        }

        friend bool operator==(const Partition&, const Partition&) = default;
    };

    struct Topic {
        Uuid topic_id;
        std::vector<Partition> partitions;

        static void walk(auto& self, auto& w) {
            w.field("topic_id", self.topic_id);
            w.array("partitions", self.partitions);
        }

        friend bool operator==(const Topic&, const Topic&) = default;
    };

    std::vector<Topic> results;

    static void walk(auto& self, auto& w) { w.array("results", self.results); }

    friend bool operator==(const ReadShareGroupStateResponse&,
                           const ReadShareGroupStateResponse&) = default;
};

}  // namespace glasslog::protocol
