#pragma once

// What the stage needs beyond the other events. kind.hpp explains the declarations.

#include "core/trace/kinds/kind.hpp"

namespace glasslog::trace::kinds {

struct RecordOffered {
    static constexpr KindFacts kind{400, "record_offered", Level::state, Interest::routine};
    static constexpr auto about =
        "An application has given a record to its producer. `number` counts the records of this "
        "node from 0, across restarts. An empty `key` means that the record has no key.";

    std::string topic;
    std::int64_t number = 0;
    std::string key;
    std::string value;

    Sentence sentence() const { return tr_later("wants to write {key}={value} to {topic}"); }

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("number", self.number);
        w.field("key", self.key);
        w.field("value", self.value);
    }
};

struct RecordStored {
    static constexpr KindFacts kind{401, "record_stored", Level::state, Interest::routine};
    static constexpr auto about =
        "The content of a record that a leader has appended, read from the bytes of its batch. "
        "`producer` and `number` are those of its `record_offered`, or empty and -1 if they are "
        "unknown.";

    std::string topic;
    PartitionIndex partition;
    Offset offset;
    LeaderEpoch leader_epoch;
    std::string key;
    std::string value;
    std::string producer;
    std::int64_t number = -1;

    Sentence sentence() const {
        return tr_later("{topic}-{partition} has {key}={value} at {offset}");
    }

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("offset", self.offset);
        w.field("leader_epoch", self.leader_epoch);
        w.field("key", self.key);
        w.field("value", self.value);
        w.field("producer", self.producer);
        w.field("number", self.number);
    }
};

struct RecordSettled {
    static constexpr KindFacts kind{402, "record_settled", Level::state, Interest::routine};
    static constexpr auto about =
        "A producer has reported the result for the record with this `number`. `error` is 0, "
        "Kafka's error code, or -1 if there was no response. `offset` is -1 after an error, and "
        "with acks=0.";

    std::string topic;
    PartitionIndex partition;
    std::int64_t number = 0;
    Offset offset;
    std::int16_t error = 0;

    Sentence sentence() const {
        return error == 0 ? tr_later("record {number} is confirmed")
                          : tr_later("record {number} has failed, error {error}");
    }

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("number", self.number);
        w.field("offset", self.offset);
        w.field("error", self.error);
    }
};

struct NodeRemoved {
    static constexpr KindFacts kind{403, "node_removed", Level::state};
    static constexpr auto about = "The node has left the scenario, and does not start again.";

    Sentence sentence() const { return tr_later("is removed"); }

    static void walk(auto& /*self*/, auto& /*w*/) {}
};

struct StageKinds : KindList<RecordOffered, RecordStored, RecordSettled, NodeRemoved> {
    static constexpr auto title = "The stage";
    static constexpr auto about =
        "Only a scenario with a `stage` line reports its records in this way. Keys and values are "
        "cut to 64 bytes.";
};

}  // namespace glasslog::trace::kinds
