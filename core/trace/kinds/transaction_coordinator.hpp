#pragma once

// What transaction coordinators emit.

#include "core/base/ids.hpp"
#include "core/trace/kinds/kind.hpp"

#include <cstdint>
#include <string>

namespace glasslog::trace::kinds {

// A record was appended to __transaction_state, or loaded by a new coordinator. state: Kafka's
// name; "Dead" when the id has expired. partitions: "orders-0,orders-1", at most 100.
struct TransactionChanged {
    static constexpr KindFacts kind{260, "transaction_changed", Level::state};

    std::string transactional_id;
    ProducerId producer_id;
    ProducerEpoch producer_epoch;
    std::string state;
    std::string partitions;
    std::string reason;

    static void walk(auto& self, auto& w) {
        w.field("transactional_id", self.transactional_id);
        w.field("producer_id", self.producer_id);
        w.field("producer_epoch", self.producer_epoch);
        w.field("state", self.state);
        w.field("partitions", self.partitions);
        w.field("reason", self.reason);
    }
};

// A request of this producer has failed, for example because it is fenced.
struct TransactionRefused {
    static constexpr KindFacts kind{261, "transaction_refused", Level::state};

    std::string transactional_id;
    ProducerId producer_id;
    ProducerEpoch producer_epoch;
    std::int16_t error = 0;

    static void walk(auto& self, auto& w) {
        w.field("transactional_id", self.transactional_id);
        w.field("producer_id", self.producer_id);
        w.field("producer_epoch", self.producer_epoch);
        w.field("error", self.error);
    }
};

// The coordinator no longer waits for the marker of this partition.
struct MarkerConfirmed {
    static constexpr KindFacts kind{262, "marker_confirmed", Level::state};

    std::string transactional_id;
    std::string topic;
    PartitionIndex partition;

    static void walk(auto& self, auto& w) {
        w.field("transactional_id", self.transactional_id);
        w.field("topic", self.topic);
        w.field("partition", self.partition);
    }
};

}  // namespace glasslog::trace::kinds
