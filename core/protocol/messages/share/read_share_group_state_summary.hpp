#pragma once

// ReadShareGroupStateSummary (API key 87): returns the start offsets of share partitions (KIP-932).

#include "core/protocol/api.hpp"
#include "core/protocol/codec/walk.hpp"
#include "core/protocol/errors.hpp"

namespace glasslog::protocol {

// The partitions of one group.
struct ReadShareGroupStateSummaryRequest {
    static constexpr std::string_view message_name = "ReadShareGroupStateSummaryRequest";
    static constexpr MessageKind kind = MessageKind::request;
    static constexpr ApiKey key{87};
    static constexpr ListenerKinds listener_kinds = on_brokers;
    using Response = struct ReadShareGroupStateSummaryResponse;
    static constexpr VersionRange versions{0, 1};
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

    friend bool operator==(const ReadShareGroupStateSummaryRequest&,
                           const ReadShareGroupStateSummaryRequest&) = default;
};

// delivery_complete_count: finished records at or after the start offset; -1 if unknown.
struct ReadShareGroupStateSummaryResponse {
    static constexpr std::string_view message_name = "ReadShareGroupStateSummaryResponse";
    static constexpr MessageKind kind = MessageKind::response;
    static constexpr ApiKey key = ReadShareGroupStateSummaryRequest::key;
    static constexpr VersionRange versions{0, 1};
    static constexpr Version flexible_from{0};

    struct Partition {
        PartitionIndex partition;
        WireError error_code = WireError::none;
        std::optional<std::string> error_message;
        std::int32_t state_epoch = 0;
        LeaderEpoch leader_epoch;
        Offset start_offset;
        std::int32_t delivery_complete_count = -1;

        static void walk(auto& self, auto& w) {
            w.field("partition", self.partition);
            w.field("error_code", self.error_code);
            w.field("error_message", self.error_message, nullable());
            w.field("state_epoch", self.state_epoch);
            w.field("leader_epoch", self.leader_epoch);
            w.field("start_offset", self.start_offset);
            w.field("delivery_complete_count", self.delivery_complete_count, since(1));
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

    friend bool operator==(const ReadShareGroupStateSummaryResponse&,
                           const ReadShareGroupStateSummaryResponse&) = default;
};

}  // namespace glasslog::protocol
