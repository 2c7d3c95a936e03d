#pragma once

// LogReport: what a broker reports about one of its replicas, so that the controller can compare
// logs (the unclean recovery of KIP-966). It is Glasslog's own addition to AlterPartition, in a
// tagged field, which Kafka's controllers skip. The broker sends it unasked, because a controller
// need not have the credentials for a broker's listener.

#include "core/protocol/codec/walk.hpp"

namespace glasslog::protocol {

// Kafka numbers its tags from 0, so it will never reach those from here on.
inline constexpr int first_own_tag = 10'000;

// incomplete: recovery has stopped at damage, and the report says what the log had before.
// unreadable: the log has failed, and nothing but its high watermark is known.
enum class LogCondition : std::int8_t { complete, incomplete, unreadable };

struct LogReport {
    static constexpr std::size_t epoch_count_max = 16;

    struct Epoch {
        LeaderEpoch epoch;
        Offset start;

        static void walk(auto& self, auto& w) {
            w.field("epoch", self.epoch);
            w.field("start", self.start);
        }

        friend bool operator==(const Epoch&, const Epoch&) = default;
    };

    Uuid topic_id;
    PartitionIndex partition_index;
    bool is_withdrawn = false;  // the replica can neither lead nor be in sync
    // A withdrawn replica gives up records only after this leader epoch, and asks to end it.
    LeaderEpoch epoch_to_end = no_leader_epoch;
    // The log is as described while the partition has no leader in this epoch. With -1, the
    // following fields have no meaning.
    LeaderEpoch leader_epoch = no_leader_epoch;
    LogCondition condition = LogCondition::complete;
    Offset log_end;
    Offset high_watermark;      // a lower bound
    std::vector<Epoch> epochs;  // the last ones, in rising order

    static void walk(auto& self, auto& w) {
        w.field("topic_id", self.topic_id);
        w.field("partition_index", self.partition_index);
        w.field("is_withdrawn", self.is_withdrawn);
        w.field("epoch_to_end", self.epoch_to_end);
        w.field("leader_epoch", self.leader_epoch);
        w.field("condition", self.condition);
        w.field("log_end", self.log_end);
        w.field("high_watermark", self.high_watermark);
        w.array("epochs", self.epochs);
    }

    friend bool operator==(const LogReport&, const LogReport&) = default;
};

// Names a replica that should leave the ISR, because its disk has stalled or is full, or a reactor
// of its broker hangs.
struct Handover {
    static constexpr std::size_t count_max = 2'000;  // that a broker puts into one request

    Uuid topic_id;
    PartitionIndex partition_index;

    static void walk(auto& self, auto& w) {
        w.field("topic_id", self.topic_id);
        w.field("partition_index", self.partition_index);
    }

    friend bool operator==(const Handover&, const Handover&) = default;
};

// What a broker reports once a second while it avoids any broker. An empty report withdraws the
// last.
struct LinkReport {
    // These must not lead: former silent leaders that answer no probe yet, or the broker itself
    // while one of its reactors hangs.
    std::vector<NodeId> avoided;
    std::vector<NodeId> silent_leaders;  // They answer neither its Fetch requests nor its probes.
    std::vector<NodeId> reached;         // the other brokers that answer it

    friend bool operator==(const LinkReport&, const LinkReport&) = default;
};

}  // namespace glasslog::protocol
