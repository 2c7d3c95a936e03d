#pragma once

// InitializeShareGroupState (API key 83): the group coordinator creates the state of share
// partitions (KIP-932).

#include "core/protocol/api.hpp"
#include "core/protocol/codec/walk.hpp"
#include "core/protocol/errors.hpp"

namespace glasslog::protocol {

// start_offset: -1 if the leader of the partition chooses it.
struct InitializeShareGroupStateRequest {
    static constexpr std::string_view message_name = "InitializeShareGroupStateRequest";
    static constexpr MessageKind kind = MessageKind::request;
    static constexpr ApiKey key{83};
    static constexpr ListenerKinds listener_kinds = on_brokers;
    using Response = struct InitializeShareGroupStateResponse;
    static constexpr VersionRange versions{0, 0};
    static constexpr Version flexible_from{0};

    struct Partition {
        PartitionIndex partition;
        std::int32_t state_epoch = 0;
        Offset start_offset;

        static void walk(auto& self, auto& w) {
            w.field("partition", self.partition);
            w.field("state_epoch", self.state_epoch);
            w.field("start_offset", self.start_offset);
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

    friend bool operator==(const InitializeShareGroupStateRequest&,
                           const InitializeShareGroupStateRequest&) = default;
};

// One result for each partition.
struct InitializeShareGroupStateResponse {
    static constexpr std::string_view message_name = "InitializeShareGroupStateResponse";
    static constexpr MessageKind kind = MessageKind::response;
    static constexpr ApiKey key = InitializeShareGroupStateRequest::key;
    static constexpr VersionRange versions{0, 0};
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

    friend bool operator==(const InitializeShareGroupStateResponse&,
                           const InitializeShareGroupStateResponse&) = default;
};

}  // namespace glasslog::protocol
