#pragma once

// StopReplica (API key 5): the controller of ZooKeeper mode stops or deletes replicas.

#include "core/protocol/api.hpp"
#include "core/protocol/codec/walk.hpp"
#include "core/protocol/errors.hpp"

namespace glasslog::protocol {

// leader_epoch: -1 if it is unknown, -2 if the topic is being deleted.
struct StopReplicaRequest {
    static constexpr std::string_view message_name = "StopReplicaRequest";
    static constexpr MessageKind kind = MessageKind::request;
    static constexpr ApiKey key{5};
    static constexpr ListenerKinds listener_kinds{};
    using Response = struct StopReplicaResponse;
    static constexpr VersionRange versions{3, 4};
    static constexpr Version flexible_from{2};

    struct Partition {
        PartitionIndex partition_index;
        LeaderEpoch leader_epoch{-1};
        bool delete_partition = false;

        static void walk(auto& self, auto& w) {
            w.field("partition_index", self.partition_index);
            w.field("leader_epoch", self.leader_epoch);
            w.field("delete_partition", self.delete_partition);
        }

        friend bool operator==(const Partition&, const Partition&) = default;
    };

    struct Topic {
        std::string topic_name;
        std::vector<Partition> partition_states;

        static void walk(auto& self, auto& w) {
            w.field("topic_name", self.topic_name);
            w.array("partition_states", self.partition_states);
        }

        friend bool operator==(const Topic&, const Topic&) = default;
    };

    NodeId controller_id;
    bool is_kraft_controller = false;
    std::int32_t controller_epoch = 0;
    BrokerEpoch broker_epoch{-1};
    std::vector<Topic> topic_states;

    static void walk(auto& self, auto& w) {
        w.field("controller_id", self.controller_id);
        w.field("is_kraft_controller", self.is_kraft_controller, since(4));
        w.field("controller_epoch", self.controller_epoch);
        w.field("broker_epoch", self.broker_epoch);
        w.array("topic_states", self.topic_states);
    }

    friend bool operator==(const StopReplicaRequest&, const StopReplicaRequest&) = default;
};

// FENCED_LEADER_EPOCH for a partition: the broker has a newer leader epoch.
struct StopReplicaResponse {
    static constexpr std::string_view message_name = "StopReplicaResponse";
    static constexpr MessageKind kind = MessageKind::response;
    static constexpr ApiKey key = StopReplicaRequest::key;
    static constexpr VersionRange versions{3, 4};
    static constexpr Version flexible_from{2};

    struct Partition {
        std::string topic_name;
        PartitionIndex partition_index;
        WireError error_code = WireError::none;

        static void walk(auto& self, auto& w) {
            w.field("topic_name", self.topic_name);
            w.field("partition_index", self.partition_index);
            w.field("error_code", self.error_code);
        }

        friend bool operator==(const Partition&, const Partition&) = default;
    };

    WireError error_code = WireError::none;
    std::vector<Partition> partition_errors;

    static void walk(auto& self, auto& w) {
        w.field("error_code", self.error_code);
        w.array("partition_errors", self.partition_errors);
    }

    friend bool operator==(const StopReplicaResponse&, const StopReplicaResponse&) = default;
};

}  // namespace glasslog::protocol
