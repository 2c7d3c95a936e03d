#pragma once

// DeleteShareGroupState (API key 86): the group coordinator removes the state of share partitions
// (KIP-932).

#include "core/protocol/api.hpp"
#include "core/protocol/codec/walk.hpp"
#include "core/protocol/errors.hpp"
#include "core/protocol/messages/cluster/log_report.hpp"

namespace glasslog::protocol {

// The partitions of one group.
struct DeleteShareGroupStateRequest {
    static constexpr std::string_view message_name = "DeleteShareGroupStateRequest";
    static constexpr MessageKind kind = MessageKind::request;
    static constexpr ApiKey key{86};
    static constexpr ListenerKinds listener_kinds = on_brokers;
    using Response = struct DeleteShareGroupStateResponse;
    static constexpr VersionRange versions{0, 0};
    static constexpr Version flexible_from{0};

    struct Partition {
        PartitionIndex partition;
        std::int32_t state_epoch = -1;  // Glasslog's own; a state with a higher epoch stays

        static void walk(auto& self, auto& w) {
            w.field("partition", self.partition);
            w.field("state_epoch", self.state_epoch, tagged(first_own_tag, -1));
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

    friend bool operator==(const DeleteShareGroupStateRequest&,
                           const DeleteShareGroupStateRequest&) = default;
};

// One result for each partition.
struct DeleteShareGroupStateResponse {
    static constexpr std::string_view message_name = "DeleteShareGroupStateResponse";
    static constexpr MessageKind kind = MessageKind::response;
    static constexpr ApiKey key = DeleteShareGroupStateRequest::key;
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

    friend bool operator==(const DeleteShareGroupStateResponse&,
                           const DeleteShareGroupStateResponse&) = default;
};

}  // namespace glasslog::protocol
