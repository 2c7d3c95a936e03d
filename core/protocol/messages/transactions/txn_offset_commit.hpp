#pragma once

// TxnOffsetCommit (API key 28): stores offsets that take effect when a transaction commits
// (KIP-98).

#include "core/protocol/api.hpp"
#include "core/protocol/codec/walk.hpp"
#include "core/protocol/errors.hpp"

namespace glasslog::protocol {

// Generation and member id fence a consumer that has lost its partitions (KIP-447).
struct TxnOffsetCommitRequest {
    static constexpr std::string_view message_name = "TxnOffsetCommitRequest";
    static constexpr MessageKind kind = MessageKind::request;
    static constexpr ApiKey key{28};
    static constexpr ListenerKinds listener_kinds = on_brokers;
    using Response = struct TxnOffsetCommitResponse;
    static constexpr VersionRange versions{0, 6};
    static constexpr Version flexible_from{3};

    struct Partition {
        PartitionIndex partition_index;
        Offset committed_offset;
        LeaderEpoch committed_leader_epoch{-1};
        std::optional<std::string> committed_metadata;

        static void walk(auto& self, auto& w) {
            w.field("partition_index", self.partition_index);
            w.field("committed_offset", self.committed_offset);
            w.field("committed_leader_epoch", self.committed_leader_epoch, since(2));
            w.field("committed_metadata", self.committed_metadata, nullable());
        }

        friend bool operator==(const Partition&, const Partition&) = default;
    };

    struct Topic {
        std::string name;
        Uuid topic_id;
        std::vector<Partition> partitions;

        static void walk(auto& self, auto& w) {
            w.field("name", self.name, until(5));
            w.field("topic_id", self.topic_id, since(6));
            w.array("partitions", self.partitions);
        }

        friend bool operator==(const Topic&, const Topic&) = default;
    };

    std::string transactional_id;
    std::string group_id;
    ProducerId producer_id;
    ProducerEpoch producer_epoch;
    std::int32_t generation_id_or_member_epoch = -1;
    std::string member_id;
    std::optional<std::string> group_instance_id;
    std::vector<Topic> topics;

    static void walk(auto& self, auto& w) {
        w.field("transactional_id", self.transactional_id);
        w.field("group_id", self.group_id);
        w.field("producer_id", self.producer_id);
        w.field("producer_epoch", self.producer_epoch);
        w.field("generation_id", self.generation_id_or_member_epoch, since(3));
        w.field("member_id", self.member_id, since(3));
        w.field("group_instance_id", self.group_instance_id, since(3) | nullable());
        w.array("topics", self.topics);
    }

    friend bool operator==(const TxnOffsetCommitRequest&, const TxnOffsetCommitRequest&) = default;
};

// One error code for each partition.
struct TxnOffsetCommitResponse {
    static constexpr std::string_view message_name = "TxnOffsetCommitResponse";
    static constexpr MessageKind kind = MessageKind::response;
    static constexpr ApiKey key = TxnOffsetCommitRequest::key;
    static constexpr VersionRange versions{0, 6};
    static constexpr Version flexible_from{3};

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
        std::string name;
        Uuid topic_id;
        std::vector<Partition> partitions;

        static void walk(auto& self, auto& w) {
            w.field("name", self.name, until(5));
            w.field("topic_id", self.topic_id, since(6));
            w.array("partitions", self.partitions);
        }

        friend bool operator==(const Topic&, const Topic&) = default;
    };

    std::int32_t throttle_time_ms = 0;
    std::vector<Topic> topics;

    static void walk(auto& self, auto& w) {
        w.field("throttle_time_ms", self.throttle_time_ms);
        w.array("topics", self.topics);
    }

    friend bool operator==(const TxnOffsetCommitResponse&,
                           const TxnOffsetCommitResponse&) = default;
};

}  // namespace glasslog::protocol
