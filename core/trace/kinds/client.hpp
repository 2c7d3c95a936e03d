#pragma once

// The requests of clients, and their results. kind.hpp explains the declarations.

#include "core/trace/kinds/kind.hpp"

namespace glasslog::trace::kinds {

struct RecordProduced {
    static constexpr KindFacts kind{120, "record_produced", Level::state};
    static constexpr auto about =
        "A producer has sent a batch to the leader. `sequence` is that of its first record, or "
        "-1 if the producer is not idempotent.";

    std::string topic;
    PartitionIndex partition;
    std::int32_t records = 0;
    std::int64_t bytes = 0;
    std::int32_t sequence = 0;

    Sentence sentence() const {
        return Sentence::plural("sends {records} record to {topic}-{partition}",
                                "sends {records} records to {topic}-{partition}",
                                records);
    }

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("records", self.records);
        w.field("bytes", self.bytes);
        w.field("sequence", self.sequence);
    }
};

struct ProduceAcked {
    static constexpr KindFacts kind{121, "produce_acked", Level::state};
    static constexpr auto about =
        "The leader has acknowledged `count` records, from the offset `base` on.";

    std::string topic;
    PartitionIndex partition;
    Offset base;
    std::int64_t count = 0;

    Sentence sentence() const {
        return Sentence::plural("{topic}-{partition} {count} record acked from {base}",
                                "{topic}-{partition} {count} records acked from {base}",
                                count);
    }

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("base", self.base);
        w.field("count", self.count);
    }
};

struct ProduceFailed {
    static constexpr KindFacts kind{122, "produce_failed", Level::state};
    static constexpr auto about =
        "A producer has given up on `count` records. `error` is Kafka's error code, or -1 if "
        "there was no response.";

    std::string topic;
    PartitionIndex partition;
    std::int64_t count = 0;
    std::int16_t error = 0;

    Sentence sentence() const {
        return Sentence::plural("{topic}-{partition} {count} record failed, error {error}",
                                "{topic}-{partition} {count} records failed, error {error}",
                                count);
    }

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("count", self.count);
        w.field("error", self.error);
    }
};

struct RecordConsumed {
    static constexpr KindFacts kind{123, "record_consumed", Level::state};
    static constexpr auto about =
        "The application has received `count` records, from the offset `from` on. `next` is the "
        "new position of the consumer.";

    std::string topic;
    PartitionIndex partition;
    Offset from;
    std::int64_t count = 0;
    Offset next;

    Sentence sentence() const {
        return Sentence::plural("{topic}-{partition} {count} record read from {from}",
                                "{topic}-{partition} {count} records read from {from}",
                                count);
    }

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("from", self.from);
        w.field("count", self.count);
        w.field("next", self.next);
    }
};

struct ValueWritten {
    static constexpr KindFacts kind{130, "value_written", Level::state};
    static constexpr auto about =
        "A simulated producer has received the acknowledgement of this record. An empty `key` "
        "means that the record has no key.";

    std::string topic;
    PartitionIndex partition;
    Offset offset;
    std::string key;
    std::string value;
    bool is_tombstone = false;

    Sentence sentence() const {
        return tr_later("{topic}-{partition} has written {key}={value} at {offset}");
    }

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("offset", self.offset);
        w.field("key", self.key);
        w.field("value", self.value);
        w.field("is_tombstone", self.is_tombstone);
    }
};

struct ValueRead {
    static constexpr KindFacts kind{131, "value_read", Level::state};
    static constexpr auto about =
        "A simulated consumer has received this record. With `is_in_memory`, it loses all that "
        "it has read when its process ends.";

    std::string topic;
    PartitionIndex partition;
    Offset offset;
    std::string key;
    std::string value;
    bool is_tombstone = false;
    bool is_in_memory = false;

    Sentence sentence() const {
        return tr_later("{topic}-{partition} has read {key}={value} at {offset}");
    }

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("offset", self.offset);
        w.field("key", self.key);
        w.field("value", self.value);
        w.field("is_tombstone", self.is_tombstone);
        w.field("is_in_memory", self.is_in_memory);
    }
};

struct ClientKinds : KindList<RecordProduced,
                              ProduceAcked,
                              ProduceFailed,
                              RecordConsumed,
                              ValueWritten,
                              ValueRead> {
    static constexpr auto title = "Producers and consumers";
    static constexpr auto about =
        "The client is the node of these events. Only simulated clients report keys and values, "
        "so the trace of a real node contains nothing of its records.";
};

}  // namespace glasslog::trace::kinds
