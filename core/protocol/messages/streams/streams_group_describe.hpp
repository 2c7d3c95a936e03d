#pragma once

// StreamsGroupDescribe (API key 89): returns the topology, members and tasks of streams groups
// (KIP-1071).

#include "core/protocol/api.hpp"
#include "core/protocol/codec/walk.hpp"
#include "core/protocol/errors.hpp"
#include "core/protocol/messages/streams/parts.hpp"
#include "core/protocol/messages/streams/topology_description.hpp"

#include <limits>

namespace glasslog::protocol {

// All groups must have the receiving broker as their coordinator.
struct StreamsGroupDescribeRequest {
    static constexpr std::string_view message_name = "StreamsGroupDescribeRequest";
    static constexpr MessageKind kind = MessageKind::request;
    static constexpr ApiKey key{89};
    static constexpr ListenerKinds listener_kinds = on_brokers;
    using Response = struct StreamsGroupDescribeResponse;
    static constexpr VersionRange versions{0, 1};
    static constexpr Version flexible_from{0};

    std::vector<std::string> group_ids;
    bool include_authorized_operations = false;
    bool include_topology_description = false;

    static void walk(auto& self, auto& w) {
        w.array("group_ids", self.group_ids);
        w.field("include_authorized_operations", self.include_authorized_operations);
        w.field("include_topology_description", self.include_topology_description, since(1));
    }

    friend bool operator==(const StreamsGroupDescribeRequest&,
                           const StreamsGroupDescribeRequest&) = default;
};

// subtopologies: null while source topics are missing.
struct StreamsGroupDescribeResponse {
    static constexpr std::string_view message_name = "StreamsGroupDescribeResponse";
    static constexpr MessageKind kind = MessageKind::response;
    static constexpr ApiKey key = StreamsGroupDescribeRequest::key;
    static constexpr VersionRange versions{0, 1};
    static constexpr Version flexible_from{0};

    struct Subtopology {
        std::string subtopology_id;
        std::vector<std::string> source_topics;
        std::vector<std::string> repartition_sink_topics;
        std::vector<StreamsTopic> state_changelog_topics;
        std::vector<StreamsTopic> repartition_source_topics;

        static void walk(auto& self, auto& w) {
            w.field("subtopology_id", self.subtopology_id);
            w.array("source_topics", self.source_topics);
            w.array("repartition_sink_topics", self.repartition_sink_topics);
            w.array("state_changelog_topics", self.state_changelog_topics);
            w.array("repartition_source_topics", self.repartition_source_topics);
        }

        friend bool operator==(const Subtopology&, const Subtopology&) = default;
    };

    struct Topology {
        std::int32_t epoch = 0;
        std::optional<std::vector<Subtopology>> subtopologies;

        static void walk(auto& self, auto& w) {
            w.field("epoch", self.epoch);
            w.array("subtopologies", self.subtopologies, nullable());
        }

        friend bool operator==(const Topology&, const Topology&) = default;
    };

    struct Assignment {
        std::vector<StreamsTaskIds> active_tasks;
        std::vector<StreamsTaskIds> standby_tasks;
        std::vector<StreamsTaskIds> warmup_tasks;

        static void walk(auto& self, auto& w) {
            w.array("active_tasks", self.active_tasks);
            w.array("standby_tasks", self.standby_tasks);
            w.array("warmup_tasks", self.warmup_tasks);
        }

        friend bool operator==(const Assignment&, const Assignment&) = default;
    };

    struct Member {
        std::string member_id;
        std::int32_t member_epoch = 0;
        std::optional<std::string> instance_id;
        std::optional<std::string> rack_id;
        std::string client_id;
        std::string client_host;
        std::int32_t topology_epoch = 0;
        std::string process_id;
        std::optional<StreamsEndpoint> user_endpoint;
        std::vector<StreamsKeyValue> client_tags;
        std::vector<StreamsTaskOffset> task_offsets;
        std::vector<StreamsTaskOffset> task_end_offsets;
        Assignment assignment;
        Assignment target_assignment;
        bool is_classic = false;

        static void walk(auto& self, auto& w) {
            w.field("member_id", self.member_id);
            w.field("member_epoch", self.member_epoch);
            w.field("instance_id", self.instance_id, nullable());
            w.field("rack_id", self.rack_id, nullable());
            w.field("client_id", self.client_id);
            w.field("client_host", self.client_host);
            w.field("topology_epoch", self.topology_epoch);
            w.field("process_id", self.process_id);
            w.field("user_endpoint", self.user_endpoint, nullable());
            w.array("client_tags", self.client_tags);
            w.array("task_offsets", self.task_offsets);
            w.array("task_end_offsets", self.task_end_offsets);
            w.field("assignment", self.assignment);
            w.field("target_assignment", self.target_assignment);
            w.field("is_classic", self.is_classic);
        }

        friend bool operator==(const Member&, const Member&) = default;
    };

    struct Group {
        WireError error_code = WireError::none;
        std::optional<std::string> error_message;
        std::string group_id;
        std::string group_state;
        std::int32_t group_epoch = 0;
        std::int32_t assignment_epoch = 0;
        std::optional<Topology> topology;
        std::vector<Member> members;
        std::int32_t authorized_operations = std::numeric_limits<std::int32_t>::min();
        std::optional<TopologyDescription> topology_description;
        std::int8_t topology_description_status = 0;
        std::optional<std::string> assignor_name;

        static void walk(auto& self, auto& w) {
            w.field("error_code", self.error_code);
            w.field("error_message", self.error_message, nullable());
            w.field("group_id", self.group_id);
            w.field("group_state", self.group_state);
            w.field("group_epoch", self.group_epoch);
            w.field("assignment_epoch", self.assignment_epoch);
            w.field("topology", self.topology, nullable());
            w.array("members", self.members);
            w.field("authorized_operations", self.authorized_operations);
            w.field("topology_description", self.topology_description, since(1) | nullable());
            w.field("topology_description_status", self.topology_description_status, since(1));
            w.field("assignor_name", self.assignor_name, since(1) | nullable());
        }

        friend bool operator==(const Group&, const Group&) = default;
    };

    std::int32_t throttle_time_ms = 0;
    std::vector<Group> groups;

    static void walk(auto& self, auto& w) {
        w.field("throttle_time_ms", self.throttle_time_ms);
        w.array("groups", self.groups);
    }

    friend bool operator==(const StreamsGroupDescribeResponse&,
                           const StreamsGroupDescribeResponse&) = default;
};

}  // namespace glasslog::protocol
