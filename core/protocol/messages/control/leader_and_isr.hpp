#pragma once

// LeaderAndIsr (API key 4): the controller of ZooKeeper mode makes replicas lead or follow.

#include "core/protocol/api.hpp"
#include "core/protocol/codec/walk.hpp"
#include "core/protocol/errors.hpp"

namespace glasslog::protocol {

// broker_epoch is that of the receiver. `type` is 0, except during a migration to KRaft.
struct LeaderAndIsrRequest {
    static constexpr std::string_view message_name = "LeaderAndIsrRequest";
    static constexpr MessageKind kind = MessageKind::request;
    static constexpr ApiKey key{4};
    static constexpr ListenerKinds listener_kinds{};
    using Response = struct LeaderAndIsrResponse;
    static constexpr VersionRange versions{5, 7};
    static constexpr Version flexible_from{4};

    struct Partition {
        PartitionIndex partition_index;
        std::int32_t controller_epoch = 0;
        NodeId leader;
        LeaderEpoch leader_epoch;
        std::vector<NodeId> isr;
        std::int32_t partition_epoch = 0;
        std::vector<NodeId> replicas;
        std::vector<NodeId> adding_replicas;
        std::vector<NodeId> removing_replicas;
        bool is_new = false;
        std::int8_t leader_recovery_state = 0;

        static void walk(auto& self, auto& w) {
            w.field("partition_index", self.partition_index);
            w.field("controller_epoch", self.controller_epoch);
            w.field("leader", self.leader);
            w.field("leader_epoch", self.leader_epoch);
            w.array("isr", self.isr);
            w.field("partition_epoch", self.partition_epoch);
            w.array("replicas", self.replicas);
            w.array("adding_replicas", self.adding_replicas);
            w.array("removing_replicas", self.removing_replicas);
            w.field("is_new", self.is_new);
            w.field("leader_recovery_state", self.leader_recovery_state, since(6));
        }

        friend bool operator==(const Partition&, const Partition&) = default;
    };

    struct Topic {
        std::string topic_name;
        Uuid topic_id;
        std::vector<Partition> partition_states;

        static void walk(auto& self, auto& w) {
            w.field("topic_name", self.topic_name);
            w.field("topic_id", self.topic_id);
            w.array("partition_states", self.partition_states);
        }

        friend bool operator==(const Topic&, const Topic&) = default;
    };

    struct Leader {
        NodeId broker_id;
        std::string host_name;
        std::int32_t port = 0;

        static void walk(auto& self, auto& w) {
            w.field("broker_id", self.broker_id);
            w.field("host_name", self.host_name);
            w.field("port", self.port);
        }

        friend bool operator==(const Leader&, const Leader&) = default;
    };

    NodeId controller_id;
    bool is_kraft_controller = false;
    std::int32_t controller_epoch = 0;
    BrokerEpoch broker_epoch{-1};
    std::int8_t type = 0;
    std::vector<Topic> topic_states;
    std::vector<Leader> live_leaders;

    static void walk(auto& self, auto& w) {
        w.field("controller_id", self.controller_id);
        w.field("is_kraft_controller", self.is_kraft_controller, since(7));
        w.field("controller_epoch", self.controller_epoch);
        w.field("broker_epoch", self.broker_epoch);
        w.field("type", self.type);
        w.array("topic_states", self.topic_states);
        w.array("live_leaders", self.live_leaders);
    }

    friend bool operator==(const LeaderAndIsrRequest&, const LeaderAndIsrRequest&) = default;
};

// STALE_CONTROLLER_EPOCH for a partition: the broker has this leader epoch already.
struct LeaderAndIsrResponse {
    static constexpr std::string_view message_name = "LeaderAndIsrResponse";
    static constexpr MessageKind kind = MessageKind::response;
    static constexpr ApiKey key = LeaderAndIsrRequest::key;
    static constexpr VersionRange versions{5, 7};
    static constexpr Version flexible_from{4};

    struct Partition {
        PartitionIndex partition_index;
        WireError error_code = WireError::none;

        static void walk(auto& self, auto& w) {
            w.field("partition_index", self.partition_index);
            w.field("error_code", self.error_code);
        }

        friend bool operator==(const Partition&, const Partition&) = default;
    };

    struct Topic {
        Uuid topic_id;
        std::vector<Partition> partition_errors;

        static void walk(auto& self, auto& w) {
            w.field("topic_id", self.topic_id);
            w.array("partition_errors", self.partition_errors);
        }

        friend bool operator==(const Topic&, const Topic&) = default;
    };

    WireError error_code = WireError::none;
    std::vector<Topic> topics;

    static void walk(auto& self, auto& w) {
        w.field("error_code", self.error_code);
        w.array("topics", self.topics);
    }

    friend bool operator==(const LeaderAndIsrResponse&, const LeaderAndIsrResponse&) = default;
};

}  // namespace glasslog::protocol
