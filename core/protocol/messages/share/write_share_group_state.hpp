#pragma once

// WriteShareGroupState (API key 85): the leader of a partition stores changes of its delivery state
// (KIP-932).

#include "core/protocol/api.hpp"
#include "core/protocol/codec/walk.hpp"
#include "core/protocol/errors.hpp"

namespace glasslog::protocol {

// start_offset: -1 if unchanged. delivery_state: 0 available, 2 acknowledged, 4 archived.
struct WriteShareGroupStateRequest {
    static constexpr std::string_view message_name = "WriteShareGroupStateRequest";
    static constexpr MessageKind kind = MessageKind::request;
    static constexpr ApiKey key{85};
    static constexpr ListenerKinds listener_kinds = on_brokers;
    using Response = struct WriteShareGroupStateResponse;
    static constexpr VersionRange versions{0, 1};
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
        std::int32_t state_epoch = 0;
        LeaderEpoch leader_epoch;
        Offset start_offset;
        std::int32_t delivery_complete_count = -1;
        std::vector<StateBatch> state_batches;

        static void walk(auto& self, auto& w) {
            w.field("partition", self.partition);
            w.field("state_epoch", self.state_epoch);
            w.field("leader_epoch", self.leader_epoch);
            w.field("start_offset", self.start_offset);
            w.field("delivery_complete_count", self.delivery_complete_count, since(1));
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

    std::string group_id;
    std::vector<Topic> topics;

    static void walk(auto& self, auto& w) {
        w.field("group_id", self.group_id);
        w.array("topics", self.topics);
    }

    friend bool operator==(const WriteShareGroupStateRequest&,
                           const WriteShareGroupStateRequest&) = default;
};

// One result for each partition.
struct WriteShareGroupStateResponse {
    static constexpr std::string_view message_name = "WriteShareGroupStateResponse";
    static constexpr MessageKind kind = MessageKind::response;
    static constexpr ApiKey key = WriteShareGroupStateRequest::key;
    static constexpr VersionRange versions{0, 1};
    static constexpr Version flexible_from{0};

    struct Partition {
        PartitionIndex partition;
        WireError error_code = WireError::none;
        std::optional<std::string> error_message;

        static void walk(auto& self, auto& w) {
            w.field("partition", self.partition);
            w.field("error_code", self.error_code);
            w.field("error_message", self.error_message, nullable());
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

    friend bool operator==(const WriteShareGroupStateResponse&,
                           const WriteShareGroupStateResponse&) = default;
};

}  // namespace glasslog::protocol
