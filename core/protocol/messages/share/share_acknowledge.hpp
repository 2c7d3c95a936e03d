#pragma once

// ShareAcknowledge (API key 79): reports the outcome of acquired records (KIP-932).

#include "core/protocol/api.hpp"
#include "core/protocol/codec/walk.hpp"
#include "core/protocol/errors.hpp"

namespace glasslog::protocol {

// acknowledge_types: one for the whole range, or one for each offset: 0 gap, 1 accept, 2 release, 3
// reject, 4 renew.
struct ShareAcknowledgeRequest {
    static constexpr std::string_view message_name = "ShareAcknowledgeRequest";
    static constexpr MessageKind kind = MessageKind::request;
    static constexpr ApiKey key{79};
    static constexpr ListenerKinds listener_kinds = on_brokers;
    using Response = struct ShareAcknowledgeResponse;
    static constexpr VersionRange versions{1, 2};
    static constexpr Version flexible_from{0};

    struct AcknowledgementBatch {
        Offset first_offset;
        Offset last_offset;
        std::vector<std::int8_t> acknowledge_types;

        static void walk(auto& self, auto& w) {
            w.field("first_offset", self.first_offset);
            w.field("last_offset", self.last_offset);
            w.array("acknowledge_types", self.acknowledge_types);
        }

        friend bool operator==(const AcknowledgementBatch&, const AcknowledgementBatch&) = default;
    };

    struct Partition {
        PartitionIndex partition_index;
        std::vector<AcknowledgementBatch> acknowledgement_batches;

        static void walk(auto& self, auto& w) {
            w.field("partition_index", self.partition_index);
            w.array("acknowledgement_batches", self.acknowledgement_batches);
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

    std::optional<std::string> group_id;
    std::optional<std::string> member_id;
    std::int32_t share_session_epoch = 0;
    bool is_renew_ack = false;
    std::vector<Topic> topics;

    static void walk(auto& self, auto& w) {
        w.field("group_id", self.group_id, nullable());
        w.field("member_id", self.member_id, nullable());
        w.field("share_session_epoch", self.share_session_epoch);
        w.field("is_renew_ack", self.is_renew_ack, since(2));
        w.array("topics", self.topics);
    }

    friend bool operator==(const ShareAcknowledgeRequest&,
                           const ShareAcknowledgeRequest&) = default;
};

// current_leader and node_endpoints: set if the leader has changed.
struct ShareAcknowledgeResponse {
    static constexpr std::string_view message_name = "ShareAcknowledgeResponse";
    static constexpr MessageKind kind = MessageKind::response;
    static constexpr ApiKey key = ShareAcknowledgeRequest::key;
    static constexpr VersionRange versions{1, 2};
    static constexpr Version flexible_from{0};

    struct Leader {
        NodeId leader_id;
        LeaderEpoch leader_epoch;

        static void walk(auto& self, auto& w) {
            w.field("leader_id", self.leader_id);
            w.field("leader_epoch", self.leader_epoch);
        }

        friend bool operator==(const Leader&, const Leader&) = default;
    };

    struct Partition {
        PartitionIndex partition_index;
        WireError error_code = WireError::none;
        std::optional<std::string> error_message;
        Leader current_leader;

        static void walk(auto& self, auto& w) {
            w.field("partition_index", self.partition_index);
            w.field("error_code", self.error_code);
            w.field("error_message", self.error_message, nullable());
            w.field("current_leader", self.current_leader);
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

    struct Endpoint {
        NodeId node_id;
        std::string host;
        std::int32_t port = 0;
        std::optional<std::string> rack;

        static void walk(auto& self, auto& w) {
            w.field("node_id", self.node_id);
            w.field("host", self.host);
            w.field("port", self.port);
            w.field("rack", self.rack, nullable());
        }

        friend bool operator==(const Endpoint&, const Endpoint&) = default;
    };

    std::int32_t throttle_time_ms = 0;
    WireError error_code = WireError::none;
    std::optional<std::string> error_message;
    std::int32_t acquisition_lock_timeout_ms = 0;
    std::vector<Topic> responses;
    std::vector<Endpoint> node_endpoints;

    static void walk(auto& self, auto& w) {
        w.field("throttle_time_ms", self.throttle_time_ms);
        w.field("error_code", self.error_code);
        w.field("error_message", self.error_message, nullable());
        w.field("acquisition_lock_timeout_ms", self.acquisition_lock_timeout_ms, since(2));
        w.array("responses", self.responses);
        w.array("node_endpoints", self.node_endpoints);
    }

    friend bool operator==(const ShareAcknowledgeResponse&,
                           const ShareAcknowledgeResponse&) = default;
};

}  // namespace glasslog::protocol
