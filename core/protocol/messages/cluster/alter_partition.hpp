#pragma once

// AlterPartition (API key 56): a partition leader changes the ISR (KIP-497, KIP-841).

#include "core/protocol/api.hpp"
#include "core/protocol/codec/walk.hpp"
#include "core/protocol/errors.hpp"
#include "core/protocol/messages/cluster/log_report.hpp"

namespace glasslog::protocol {

// leader_recovery_state: 0 recovered, 1 recovering from an unclean election. new_isr_with_epochs:
// each replica with the broker epoch of its last Fetch, -1 if unknown.
struct AlterPartitionRequest {
    static constexpr std::string_view message_name = "AlterPartitionRequest";
    static constexpr MessageKind kind = MessageKind::request;
    static constexpr ApiKey key{56};
    static constexpr ListenerKinds listener_kinds = on_controllers;
    using Response = struct AlterPartitionResponse;
    static constexpr VersionRange versions{2, 3};
    static constexpr Version flexible_from{0};

    struct BrokerState {
        NodeId broker_id;
        BrokerEpoch broker_epoch{-1};

        static void walk(auto& self, auto& w) {
            w.field("broker_id", self.broker_id);
            w.field("broker_epoch", self.broker_epoch);
        }

        friend bool operator==(const BrokerState&, const BrokerState&) = default;
    };

    struct Partition {
        PartitionIndex partition_index;
        LeaderEpoch leader_epoch;
        std::vector<NodeId> new_isr;
        std::vector<BrokerState> new_isr_with_epochs;
        std::int8_t leader_recovery_state = 0;
        std::int32_t partition_epoch = 0;

        static void walk(auto& self, auto& w) {
            w.field("partition_index", self.partition_index);
            w.field("leader_epoch", self.leader_epoch);
            w.array("new_isr", self.new_isr, until(2));
            w.array("new_isr_with_epochs", self.new_isr_with_epochs, since(3));
            w.field("leader_recovery_state", self.leader_recovery_state);
            w.field("partition_epoch", self.partition_epoch);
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

    NodeId broker_id;
    BrokerEpoch broker_epoch{-1};
    std::vector<Topic> topics;
    std::vector<LogReport> log_reports = {};  // only in a request without topics
    // These three count only in a request without topics and log reports.
    std::vector<Handover> handovers = {};
    bool hands_over_all = false;
    LinkReport links = {};

    static void walk(auto& self, auto& w) {
        w.field("broker_id", self.broker_id);
        w.field("broker_epoch", self.broker_epoch);
        w.array("topics", self.topics);
        w.array("log_reports", self.log_reports, tagged(first_own_tag));
        w.array("handovers", self.handovers, tagged(first_own_tag + 1));
        w.field("hands_over_all", self.hands_over_all, tagged(first_own_tag + 2));
        w.array("silent_leaders", self.links.silent_leaders, tagged(first_own_tag + 3));
        w.array("reached_brokers", self.links.reached, tagged(first_own_tag + 4));
        w.array("avoided_brokers", self.links.avoided, tagged(first_own_tag + 5));
    }

    friend bool operator==(const AlterPartitionRequest&, const AlterPartitionRequest&) = default;
};

// The state of each partition after the change.
struct AlterPartitionResponse {
    static constexpr std::string_view message_name = "AlterPartitionResponse";
    static constexpr MessageKind kind = MessageKind::response;
    static constexpr ApiKey key = AlterPartitionRequest::key;
    static constexpr VersionRange versions{2, 3};
    static constexpr Version flexible_from{0};

    struct Partition {
        PartitionIndex partition_index;
        WireError error_code = WireError::none;
        NodeId leader_id;
        LeaderEpoch leader_epoch;
        std::vector<NodeId> isr;
        std::int8_t leader_recovery_state = 0;
        std::int32_t partition_epoch = 0;

        static void walk(auto& self, auto& w) {
            w.field("partition_index", self.partition_index);
            w.field("error_code", self.error_code);
            w.field("leader_id", self.leader_id);
            w.field("leader_epoch", self.leader_epoch);
            w.array("isr", self.isr);
            w.field("leader_recovery_state", self.leader_recovery_state);
            w.field("partition_epoch", self.partition_epoch);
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

    std::int32_t throttle_time_ms = 0;
    WireError error_code = WireError::none;
    std::vector<Topic> topics;
    bool has_read_reports = false;

    static void walk(auto& self, auto& w) {
        w.field("throttle_time_ms", self.throttle_time_ms);
        w.field("error_code", self.error_code);
        w.array("topics", self.topics);
        w.field("has_read_reports", self.has_read_reports, tagged(first_own_tag));
    }

    friend bool operator==(const AlterPartitionResponse&, const AlterPartitionResponse&) = default;
};

}  // namespace glasslog::protocol
