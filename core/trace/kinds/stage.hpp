#pragma once

// What the stage needs beyond the other events. kind.hpp explains the declarations.

#include "core/protocol/codec/walk.hpp"
#include "core/trace/kinds/kind.hpp"
#include "core/trace/kinds/stage_detail.hpp"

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
        "unknown. `sequence` is -1 unless the producer is idempotent.";

    std::string topic;
    PartitionIndex partition;
    Offset offset;
    LeaderEpoch leader_epoch;
    std::string key;
    std::string value;
    std::string producer;
    std::int64_t number = -1;
    std::int32_t sequence = -1;
    bool is_tombstone = false;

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
        w.field("sequence", self.sequence, protocol::tagged(0, -1));
        w.field("is_tombstone", self.is_tombstone, protocol::tagged(1));
    }
};

struct RecordSettled {
    static constexpr KindFacts kind{402, "record_settled", Level::state, Interest::routine};
    static constexpr auto about =
        "A producer has reported the result for the record with this `number`. `error` is 0, "
        "Kafka's error code, or -1 if there was no response. `offset` is -1 after an error, and "
        "with acks=0. `retries` counts the batches that it has sent again since its last result.";

    std::string topic;
    PartitionIndex partition;
    std::int64_t number = 0;
    Offset offset;
    std::int16_t error = 0;
    std::int64_t retries = 0;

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
        w.field("retries", self.retries, protocol::tagged(0));
    }
};

struct NodeRemoved {
    static constexpr KindFacts kind{403, "node_removed", Level::state};
    static constexpr auto about = "The node has left the scenario, and does not start again.";

    Sentence sentence() const { return tr_later("is removed"); }

    static void walk(auto& /*self*/, auto& /*w*/) {}
};

struct DetailChanged {
    static constexpr KindFacts kind{404, "detail_changed", Level::state, Interest::routine};
    static constexpr auto about =
        "A lesson draws this detail on the stage from now on, or hides it.";

    Word<StageDetail> detail;
    bool is_drawn = true;

    Sentence sentence() const {
        return is_drawn ? tr_later("the stage draws {detail}")
                        : tr_later("the stage hides {detail}");
    }

    static void walk(auto& self, auto& w) {
        w.field("detail", self.detail);
        w.field("is_drawn", self.is_drawn);
    }
};

struct BatchDamaged {
    static constexpr KindFacts kind{405, "batch_damaged", Level::state};
    static constexpr auto about =
        "A fault has changed the batch with the offsets from `base` to `last`, inclusive, in the "
        "file `path`. The broker does not know that until its `damage_found`.";

    std::string topic;
    PartitionIndex partition;
    Offset base;
    Offset last;
    std::string path;

    Sentence sentence() const {
        return tr_later("{topic}-{partition} is damaged from {base} to {last}");
    }

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("base", self.base);
        w.field("last", self.last);
        w.field("path", self.path);
    }
};

struct Stressed {
    static constexpr KindFacts kind{418, "stressed", Level::state, Interest::routine};
    static constexpr auto about =
        "The words that stand out in the `said` before it, in English and in Portuguese.";

    std::string en;
    std::string pt;

    Sentence sentence() const { return tr_later("the sentence stresses “{en}”"); }

    static void walk(auto& self, auto& w) {
        w.field("en", self.en);
        w.field("pt", self.pt);
    }
};

struct MetadataStored {
    static constexpr KindFacts kind{415, "metadata_stored", Level::state, Interest::routine};
    static constexpr auto about =
        "A batch in the metadata log of this node creates `topic`, unless that is empty, and "
        "gives `leader_count` partitions a leader. `leader` is that of the last one. Only a "
        "scenario that draws the `quorum` reports this.";

    Offset offset;
    std::string topic;
    std::int32_t leader_count = 0;
    NodeId leader = no_node;

    Sentence sentence() const {
        return topic.empty() ? tr_later("the metadata log has new leaders at {offset}")
                             : tr_later("the metadata log has the topic {topic} at {offset}");
    }

    static void walk(auto& self, auto& w) {
        w.field("offset", self.offset);
        w.field("topic", self.topic);
        w.field("leader_count", self.leader_count);
        w.field("leader", self.leader);
    }
};

struct StageKinds : KindList<RecordOffered,
                             RecordStored,
                             RecordSettled,
                             NodeRemoved,
                             DetailChanged,
                             BatchDamaged,
                             Stressed,
                             MetadataStored> {
    static constexpr auto title = "The stage";
    static constexpr auto about =
        "Only a scenario with a `stage` line reports its records in this way. Keys and values are "
        "cut to 64 bytes.";
};

}  // namespace glasslog::trace::kinds
