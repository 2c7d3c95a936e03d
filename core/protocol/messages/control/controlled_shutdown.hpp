#pragma once

// ControlledShutdown (API key 7): a broker in ZooKeeper mode hands over its partitions.

#include "core/protocol/api.hpp"
#include "core/protocol/codec/walk.hpp"
#include "core/protocol/errors.hpp"

namespace glasslog::protocol {

// broker_id and broker_epoch identify the sender.
struct ControlledShutdownRequest {
    static constexpr std::string_view message_name = "ControlledShutdownRequest";
    static constexpr MessageKind kind = MessageKind::request;
    static constexpr ApiKey key{7};
    static constexpr ListenerKinds listener_kinds{};
    using Response = struct ControlledShutdownResponse;
    static constexpr VersionRange versions{2, 3};
    static constexpr Version flexible_from{3};

    NodeId broker_id;
    BrokerEpoch broker_epoch{-1};

    static void walk(auto& self, auto& w) {
        w.field("broker_id", self.broker_id);
        w.field("broker_epoch", self.broker_epoch);
    }

    friend bool operator==(const ControlledShutdownRequest&,
                           const ControlledShutdownRequest&) = default;
};

// remaining_partitions: the broker still leads them, because no other replica is in sync.
struct ControlledShutdownResponse {
    static constexpr std::string_view message_name = "ControlledShutdownResponse";
    static constexpr MessageKind kind = MessageKind::response;
    static constexpr ApiKey key = ControlledShutdownRequest::key;
    static constexpr VersionRange versions{2, 3};
    static constexpr Version flexible_from{3};

    struct Partition {
        std::string topic_name;
        PartitionIndex partition_index;

        static void walk(auto& self, auto& w) {
            w.field("topic_name", self.topic_name);
            w.field("partition_index", self.partition_index);
        }

        friend bool operator==(const Partition&, const Partition&) = default;
    };

    WireError error_code = WireError::none;
    std::vector<Partition> remaining_partitions;

    static void walk(auto& self, auto& w) {
        w.field("error_code", self.error_code);
        w.array("remaining_partitions", self.remaining_partitions);
    }

    friend bool operator==(const ControlledShutdownResponse&,
                           const ControlledShutdownResponse&) = default;
};

}  // namespace glasslog::protocol
