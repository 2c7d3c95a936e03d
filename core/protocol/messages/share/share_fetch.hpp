#pragma once

// ShareFetch (API key 78): acquires records for a member of a share group, and acknowledges earlier
// ones (KIP-932).

#include "core/protocol/api.hpp"
#include "core/protocol/codec/walk.hpp"
#include "core/protocol/errors.hpp"

#include <limits>

namespace glasslog::protocol {

// share_session_epoch: 0 opens a session, -1 closes it. acknowledge_types: as in ShareAcknowledge.
struct ShareFetchRequest {
    static constexpr std::string_view message_name = "ShareFetchRequest";
    static constexpr MessageKind kind = MessageKind::request;
    static constexpr ApiKey key{78};
    static constexpr ListenerKinds listener_kinds = on_brokers;
    using Response = struct ShareFetchResponse;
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

    struct ForgottenTopic {
        Uuid topic_id;
        std::vector<PartitionIndex> partitions;

        static void walk(auto& self, auto& w) {
            w.field("topic_id", self.topic_id);
            w.array("partitions", self.partitions);
        }

        friend bool operator==(const ForgottenTopic&, const ForgottenTopic&) = default;
    };

    std::optional<std::string> group_id;
    std::optional<std::string> member_id;
    std::int32_t share_session_epoch = 0;
    std::int32_t max_wait_ms = 0;
    std::int32_t min_bytes = 0;
    std::int32_t max_bytes = std::numeric_limits<std::int32_t>::max();
    std::int32_t max_records = 0;
    std::int32_t batch_size = 0;
    std::int8_t share_acquire_mode = 0;
    bool is_renew_ack = false;
    std::vector<Topic> topics;
    std::vector<ForgottenTopic> forgotten_topics_data;

    static void walk(auto& self, auto& w) {
        w.field("group_id", self.group_id, nullable());
        w.field("member_id", self.member_id, nullable());
        w.field("share_session_epoch", self.share_session_epoch);
        w.field("max_wait_ms", self.max_wait_ms);
        w.field("min_bytes", self.min_bytes);
        w.field("max_bytes", self.max_bytes);
        w.field("max_records", self.max_records);
        w.field("batch_size", self.batch_size);
        w.field("share_acquire_mode", self.share_acquire_mode, since(2));
        w.field("is_renew_ack", self.is_renew_ack, since(2));
        w.array("topics", self.topics);
        w.array("forgotten_topics_data", self.forgotten_topics_data);
    }

    friend bool operator==(const ShareFetchRequest&, const ShareFetchRequest&) = default;
};

// The batches can contain more records than were acquired.
struct ShareFetchResponse {
    static constexpr std::string_view message_name = "ShareFetchResponse";
    static constexpr MessageKind kind = MessageKind::response;
    static constexpr ApiKey key = ShareFetchRequest::key;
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

    struct AcquiredRecords {
        Offset first_offset;
        Offset last_offset;
        std::int16_t delivery_count = 0;

        static void walk(auto& self, auto& w) {
            w.field("first_offset", self.first_offset);
            w.field("last_offset", self.last_offset);
            w.field("delivery_count", self.delivery_count);
        }

        friend bool operator==(const AcquiredRecords&, const AcquiredRecords&) = default;
    };

    struct Partition {
        PartitionIndex partition_index;
        WireError error_code = WireError::none;
        std::optional<std::string> error_message;
        WireError acknowledge_error_code = WireError::none;
        std::optional<std::string> acknowledge_error_message;
        Leader current_leader;
        Payload records;
        std::vector<AcquiredRecords> acquired_records;

        static void walk(auto& self, auto& w) {
            w.field("partition_index", self.partition_index);
            w.field("error_code", self.error_code);
            w.field("error_message", self.error_message, nullable());
            w.field("acknowledge_error_code", self.acknowledge_error_code);
            w.field("acknowledge_error_message", self.acknowledge_error_message, nullable());
            w.field("current_leader", self.current_leader);
            w.field("records", self.records);
            w.array("acquired_records", self.acquired_records);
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
        w.field("acquisition_lock_timeout_ms", self.acquisition_lock_timeout_ms);
        w.array("responses", self.responses);
        w.array("node_endpoints", self.node_endpoints);
    }

    friend bool operator==(const ShareFetchResponse&, const ShareFetchResponse&) = default;
};

}  // namespace glasslog::protocol
