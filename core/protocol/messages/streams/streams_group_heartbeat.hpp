#pragma once

// StreamsGroupHeartbeat (API key 88): joins a streams group, stays in it, or leaves it (KIP-1071).

#include "core/protocol/api.hpp"
#include "core/protocol/codec/walk.hpp"
#include "core/protocol/errors.hpp"
#include "core/protocol/messages/streams/parts.hpp"

namespace glasslog::protocol {

// member_epoch: 0 joins, with the topology; -1 leaves. Null means unchanged. A copartition group
// has indexes into the lists of its subtopology.
struct StreamsGroupHeartbeatRequest {
    static constexpr std::string_view message_name = "StreamsGroupHeartbeatRequest";
    static constexpr MessageKind kind = MessageKind::request;
    static constexpr ApiKey key{88};
    static constexpr ListenerKinds listener_kinds = on_brokers;
    using Response = struct StreamsGroupHeartbeatResponse;
    static constexpr VersionRange versions{0, 1};
    static constexpr Version flexible_from{0};

    struct CopartitionGroup {
        std::vector<std::int16_t> source_topics;
        std::vector<std::int16_t> source_topic_regex;
        std::vector<std::int16_t> repartition_source_topics;

        static void walk(auto& self, auto& w) {
            w.array("source_topics", self.source_topics);
            w.array("source_topic_regex", self.source_topic_regex);
            w.array("repartition_source_topics", self.repartition_source_topics);
        }

        friend bool operator==(const CopartitionGroup&, const CopartitionGroup&) = default;
    };

    struct Subtopology {
        std::string subtopology_id;
        std::vector<std::string> source_topics;
        std::vector<std::string> source_topic_regex;
        std::vector<StreamsTopic> state_changelog_topics;
        std::vector<std::string> repartition_sink_topics;
        std::vector<StreamsTopic> repartition_source_topics;
        std::vector<CopartitionGroup> copartition_groups;

        static void walk(auto& self, auto& w) {
            w.field("subtopology_id", self.subtopology_id);
            w.array("source_topics", self.source_topics);
            w.array("source_topic_regex", self.source_topic_regex);
            w.array("state_changelog_topics", self.state_changelog_topics);
            w.array("repartition_sink_topics", self.repartition_sink_topics);
            w.array("repartition_source_topics", self.repartition_source_topics);
            w.array("copartition_groups", self.copartition_groups);
        }

        friend bool operator==(const Subtopology&, const Subtopology&) = default;
    };

    struct Topology {
        std::int32_t epoch = 0;
        std::vector<Subtopology> subtopologies;

        static void walk(auto& self, auto& w) {
            w.field("epoch", self.epoch);
            w.array("subtopologies", self.subtopologies);
        }

        friend bool operator==(const Topology&, const Topology&) = default;
    };

    std::string group_id;
    std::string member_id;
    std::int32_t member_epoch = 0;
    std::int32_t endpoint_information_epoch = 0;
    std::optional<std::string> instance_id;
    std::optional<std::string> rack_id;
    std::int32_t rebalance_timeout_ms = -1;
    std::optional<Topology> topology;
    std::optional<std::vector<StreamsTaskIds>> active_tasks;
    std::optional<std::vector<StreamsTaskIds>> standby_tasks;
    std::optional<std::vector<StreamsTaskIds>> warmup_tasks;
    std::optional<std::string> process_id;
    std::optional<StreamsEndpoint> user_endpoint;
    std::optional<std::vector<StreamsKeyValue>> client_tags;
    std::optional<std::vector<StreamsTaskOffset>> task_offsets;
    std::optional<std::vector<StreamsTaskOffset>> task_end_offsets;
    bool shutdown_application = false;

    static void walk(auto& self, auto& w) {
        w.field("group_id", self.group_id);
        w.field("member_id", self.member_id);
        w.field("member_epoch", self.member_epoch);
        w.field("endpoint_information_epoch", self.endpoint_information_epoch);
        w.field("instance_id", self.instance_id, nullable());
        w.field("rack_id", self.rack_id, nullable());
        w.field("rebalance_timeout_ms", self.rebalance_timeout_ms);
        w.field("topology", self.topology, nullable());
        w.array("active_tasks", self.active_tasks, nullable());
        w.array("standby_tasks", self.standby_tasks, nullable());
        w.array("warmup_tasks", self.warmup_tasks, nullable());
        w.field("process_id", self.process_id, nullable());
        w.field("user_endpoint", self.user_endpoint, nullable());
        w.array("client_tags", self.client_tags, nullable());
        w.array("task_offsets", self.task_offsets, nullable());
        w.array("task_end_offsets", self.task_end_offsets, nullable());
        w.field("shutdown_application", self.shutdown_application);
    }

    friend bool operator==(const StreamsGroupHeartbeatRequest&,
                           const StreamsGroupHeartbeatRequest&) = default;
};

// The tasks are null if unchanged. The recovery lag has 32 bits in version 0, then 64.
struct StreamsGroupHeartbeatResponse {
    static constexpr std::string_view message_name = "StreamsGroupHeartbeatResponse";
    static constexpr MessageKind kind = MessageKind::response;
    static constexpr ApiKey key = StreamsGroupHeartbeatRequest::key;
    static constexpr VersionRange versions{0, 1};
    static constexpr Version flexible_from{0};

    struct Status {
        std::int8_t status_code = 0;
        std::string status_detail;

        static void walk(auto& self, auto& w) {
            w.field("status_code", self.status_code);
            w.field("status_detail", self.status_detail);
        }

        friend bool operator==(const Status&, const Status&) = default;
    };

    struct TopicPartitions {
        std::string topic;
        std::vector<PartitionIndex> partitions;

        static void walk(auto& self, auto& w) {
            w.field("topic", self.topic);
            w.array("partitions", self.partitions);
        }

        friend bool operator==(const TopicPartitions&, const TopicPartitions&) = default;
    };

    struct EndpointToPartitions {
        StreamsEndpoint user_endpoint;
        std::vector<TopicPartitions> active_partitions;
        std::vector<TopicPartitions> standby_partitions;

        static void walk(auto& self, auto& w) {
            w.field("user_endpoint", self.user_endpoint);
            w.array("active_partitions", self.active_partitions);
            w.array("standby_partitions", self.standby_partitions);
        }

        friend bool operator==(const EndpointToPartitions&, const EndpointToPartitions&) = default;
    };

    std::int32_t throttle_time_ms = 0;
    WireError error_code = WireError::none;
    std::optional<std::string> error_message;
    std::string member_id;
    std::int32_t member_epoch = 0;
    std::int32_t heartbeat_interval_ms = 0;
    std::int32_t acceptable_recovery_lag_legacy = 0;
    std::int32_t task_offset_interval_ms = 0;
    std::int64_t acceptable_recovery_lag = -1;
    std::optional<std::vector<Status>> status;
    std::optional<std::vector<StreamsTaskIds>> active_tasks;
    std::optional<std::vector<StreamsTaskIds>> standby_tasks;
    std::optional<std::vector<StreamsTaskIds>> warmup_tasks;
    bool topology_description_required = false;
    std::int32_t endpoint_information_epoch = 0;
    std::optional<std::vector<EndpointToPartitions>> partitions_by_user_endpoint;

    static void walk(auto& self, auto& w) {
        w.field("throttle_time_ms", self.throttle_time_ms);
        w.field("error_code", self.error_code);
        w.field("error_message", self.error_message, nullable());
        w.field("member_id", self.member_id);
        w.field("member_epoch", self.member_epoch);
        w.field("heartbeat_interval_ms", self.heartbeat_interval_ms);
        w.field("acceptable_recovery_lag", self.acceptable_recovery_lag_legacy, until(0));
        w.field("task_offset_interval_ms", self.task_offset_interval_ms);
        w.field("acceptable_recovery_lag", self.acceptable_recovery_lag, since(1));
        w.array("status", self.status, nullable());
        w.array("active_tasks", self.active_tasks, nullable());
        w.array("standby_tasks", self.standby_tasks, nullable());
        w.array("warmup_tasks", self.warmup_tasks, nullable());
        w.field("topology_description_required", self.topology_description_required, since(1));
        w.field("endpoint_information_epoch", self.endpoint_information_epoch);
        w.array("partitions_by_user_endpoint", self.partitions_by_user_endpoint, nullable());
    }

    friend bool operator==(const StreamsGroupHeartbeatResponse&,
                           const StreamsGroupHeartbeatResponse&) = default;
};

}  // namespace glasslog::protocol
