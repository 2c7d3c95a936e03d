#pragma once

// Transactions at their coordinator, in the logs of partitions, and in groups. kind.hpp explains
// the declarations.

#include "core/trace/kinds/kind.hpp"

namespace glasslog::trace {

// This is Kafka's TransactionState, in the order of its numbers.
enum class TransactionPhase : std::uint8_t {
    empty,
    ongoing,
    prepare_commit,
    prepare_abort,
    complete_commit,
    complete_abort,
    dead,
    prepare_epoch_fence
};

constexpr auto spellings(TransactionPhase) {
    return std::array{"Empty",
                      "Ongoing",
                      "PrepareCommit",
                      "PrepareAbort",
                      "CompleteCommit",
                      "CompleteAbort",
                      "Dead",
                      "PrepareEpochFence"};
}

// Why a coordinator has changed a transaction.
enum class TransactionCause : std::uint8_t {
    producer_started,
    epoch_requested,
    partitions_added,
    ended,
    markers_written,
    timed_out,
    expired,
    evicted,
    loaded  // A new coordinator has read the record from its log.
};

constexpr auto spellings(TransactionCause) {
    return std::array{"a producer has started",
                      "a producer has requested an epoch",
                      "partitions were added",
                      "the producer has ended the transaction",
                      "all markers are written",
                      "the transaction has timed out",
                      "unused for transactional.id.expiration.ms",
                      "its memory is needed for other ids",
                      "loaded"};
}

enum class MarkerResult : std::uint8_t { commit, abort };

constexpr auto spellings(MarkerResult) {
    return std::array{"commit", "abort"};
}

}  // namespace glasslog::trace

namespace glasslog::trace::kinds {

struct TransactionChanged {
    static constexpr KindFacts kind{260, "transaction_changed", Level::state};
    static constexpr auto about =
        "A coordinator has appended a record to `__transaction_state`, or has loaded it. An "
        "expired id is `Dead`. At most 100 `partitions` are listed.";

    std::string transactional_id;
    ProducerId producer_id;
    ProducerEpoch producer_epoch;
    Word<TransactionPhase> state;
    PartitionList partitions;
    Word<TransactionCause> reason;

    Sentence sentence() const {
        return tr_later("transaction of {transactional_id}: {state} · epoch {producer_epoch}");
    }

    static void walk(auto& self, auto& w) {
        w.field("transactional_id", self.transactional_id);
        w.field("producer_id", self.producer_id);
        w.field("producer_epoch", self.producer_epoch);
        w.field("state", self.state);
        w.field("partitions", self.partitions);
        w.field("reason", self.reason);
    }
};

struct TransactionRefused {
    static constexpr KindFacts kind{261, "transaction_refused", Level::state};
    static constexpr auto about =
        "The coordinator has rejected a request of this producer, for example because the "
        "producer is fenced.";

    std::string transactional_id;
    ProducerId producer_id;
    ProducerEpoch producer_epoch;
    std::int16_t error = 0;

    Sentence sentence() const {
        return tr_later(
            "transaction {transactional_id} rejects epoch {producer_epoch}, error {error}");
    }

    static void walk(auto& self, auto& w) {
        w.field("transactional_id", self.transactional_id);
        w.field("producer_id", self.producer_id);
        w.field("producer_epoch", self.producer_epoch);
        w.field("error", self.error);
    }
};

struct MarkerConfirmed {
    static constexpr KindFacts kind{262, "marker_confirmed", Level::state};
    static constexpr auto about =
        "The coordinator has stopped waiting for the marker of this partition.";

    std::string transactional_id;
    std::string topic;
    PartitionIndex partition;

    Sentence sentence() const {
        return tr_later("transaction {transactional_id} is marked in {topic}-{partition}");
    }

    static void walk(auto& self, auto& w) {
        w.field("transactional_id", self.transactional_id);
        w.field("topic", self.topic);
        w.field("partition", self.partition);
    }
};

struct TransactionalBatch {
    static constexpr KindFacts kind{300, "transactional_batch", Level::state};
    static constexpr auto about =
        "A replica appends the offsets from `base` to `last`, inclusive. They belong to the open "
        "transaction of their producer, which its next marker ends.";

    std::string topic;
    PartitionIndex partition;
    Offset base;
    Offset last;
    ProducerId producer_id;
    ProducerEpoch producer_epoch;

    Sentence sentence() const {
        return tr_later("{topic}-{partition} offsets {base} to {last} are in a transaction");
    }

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("base", self.base);
        w.field("last", self.last);
        w.field("producer_id", self.producer_id);
        w.field("producer_epoch", self.producer_epoch);
    }
};

struct MarkerAppended {
    static constexpr KindFacts kind{301, "marker_appended", Level::state};
    static constexpr auto about = "A replica appends the marker that ends a transaction.";

    std::string topic;
    PartitionIndex partition;
    Offset offset;
    ProducerId producer_id;
    ProducerEpoch producer_epoch;
    Word<MarkerResult> result;
    std::int32_t coordinator_epoch = 0;

    Sentence sentence() const {
        return tr_later("{topic}-{partition} marker at {offset}: {result}");
    }

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("offset", self.offset);
        w.field("producer_id", self.producer_id);
        w.field("producer_epoch", self.producer_epoch);
        w.field("result", self.result);
        w.field("coordinator_epoch", self.coordinator_epoch);
    }
};

struct LastStableOffsetMoved {
    static constexpr KindFacts kind{302, "last_stable_offset_moved", Level::state};
    static constexpr auto about =
        "With `is_held`, a transaction keeps the last stable offset below the high watermark. "
        "Otherwise, and before the first such event, it follows the high watermark without "
        "further events.";

    std::string topic;
    PartitionIndex partition;
    Offset to;
    bool is_held = false;

    Sentence sentence() const { return tr_later("{topic}-{partition} last stable offset {to}"); }

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("to", self.to);
        w.field("is_held", self.is_held);
    }
};

struct OffsetPending {
    static constexpr KindFacts kind{303, "offset_pending", Level::state};
    static constexpr auto about =
        "A transaction has stored an offset of a group. `offset_committed` follows if the "
        "transaction commits.";

    std::string group;
    std::string topic;
    PartitionIndex partition;
    Offset offset;
    ProducerId producer_id;

    Sentence sentence() const {
        return tr_later("group {group} has the pending offset {offset} in {topic}-{partition}");
    }

    static void walk(auto& self, auto& w) {
        w.field("group", self.group);
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("offset", self.offset);
        w.field("producer_id", self.producer_id);
    }
};

struct TransactionKinds : KindList<TransactionChanged,
                                   TransactionRefused,
                                   MarkerConfirmed,
                                   TransactionalBatch,
                                   MarkerAppended,
                                   LastStableOffsetMoved,
                                   OffsetPending> {
    static constexpr auto title = "Transactions";
    static constexpr auto about =
        "Transaction coordinators emit the kinds below 300. The others describe a transaction in "
        "a log or in a group.";
};

}  // namespace glasslog::trace::kinds
