#pragma once

// UpdateMetadata (API key 6): the controller of ZooKeeper mode sends changes to all brokers.

#include "core/protocol/api.hpp"
#include "core/protocol/codec/walk.hpp"
#include "core/protocol/errors.hpp"

namespace glasslog::protocol {

// topic_states: only what has changed; leader -2 if the topic is being deleted. live_brokers: all.
struct UpdateMetadataRequest {
    static constexpr std::string_view message_name = "UpdateMetadataRequest";
    static constexpr MessageKind kind = MessageKind::request;
    static constexpr ApiKey key{6};
    static constexpr ListenerKinds listener_kinds{};
    using Response = struct UpdateMetadataResponse;
    static constexpr VersionRange versions{7, 8};
    static constexpr Version flexible_from{6};

    struct Partition {
        PartitionIndex partition_index;
        std::int32_t controller_epoch = 0;
        NodeId leader;
        LeaderEpoch leader_epoch;
        std::vector<NodeId> isr;
        std::int32_t partition_epoch = 0;
        std::vector<NodeId> replicas;
        std::vector<NodeId> offline_replicas;

        static void walk(auto& self, auto& w) {
            w.field("partition_index", self.partition_index);
            w.field("controller_epoch", self.controller_epoch);
            w.field("leader", self.leader);
            w.field("leader_epoch", self.leader_epoch);
            w.array("isr", self.isr);
            w.field("partition_epoch", self.partition_epoch);
            w.array("replicas", self.replicas);
            w.array("offline_replicas", self.offline_replicas);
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

    struct Endpoint {
        std::int32_t port = 0;
        std::string host;
        std::string listener;
        std::int16_t security_protocol = 0;

        static void walk(auto& self, auto& w) {
            w.field("port", self.port);
            w.field("host", self.host);
            w.field("listener", self.listener);
            w.field("security_protocol", self.security_protocol);
        }

        friend bool operator==(const Endpoint&, const Endpoint&) = default;
    };

    struct Broker {
        NodeId id;
        std::vector<Endpoint> endpoints;
        std::optional<std::string> rack;

        static void walk(auto& self, auto& w) {
            w.field("id", self.id);
            w.array("endpoints", self.endpoints);
            w.field("rack", self.rack, nullable());
        }

        friend bool operator==(const Broker&, const Broker&) = default;
    };

    NodeId controller_id;
    bool is_kraft_controller = false;
    std::int8_t type = 0;
    std::int32_t controller_epoch = 0;
    BrokerEpoch broker_epoch{-1};
    std::vector<Topic> topic_states;
    std::vector<Broker> live_brokers;

    static void walk(auto& self, auto& w) {
        w.field("controller_id", self.controller_id);
        w.field("is_kraft_controller", self.is_kraft_controller, since(8));
        w.field("type", self.type, tagged(0) | since(8));
        w.field("controller_epoch", self.controller_epoch);
        w.field("broker_epoch", self.broker_epoch);
        w.array("topic_states", self.topic_states);
        w.array("live_brokers", self.live_brokers);
    }

    friend bool operator==(const UpdateMetadataRequest&, const UpdateMetadataRequest&) = default;
};

// STALE_CONTROLLER_EPOCH: the broker has seen a newer controller.
struct UpdateMetadataResponse {
    static constexpr std::string_view message_name = "UpdateMetadataResponse";
    static constexpr MessageKind kind = MessageKind::response;
    static constexpr ApiKey key = UpdateMetadataRequest::key;
    static constexpr VersionRange versions{7, 8};
    static constexpr Version flexible_from{6};

    WireError error_code = WireError::none;

    static void walk(auto& self, auto& w) { w.field("error_code", self.error_code); }

    friend bool operator==(const UpdateMetadataResponse&, const UpdateMetadataResponse&) = default;
};

}  // namespace glasslog::protocol
