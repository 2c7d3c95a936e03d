#pragma once

// The keys and values of single records. Only simulated clients emit them, so that the trace of a
// real node contains nothing of its records. An empty key: the record has none.

#include "core/base/ids.hpp"
#include "core/trace/kinds/kind.hpp"

#include <string>

namespace glasslog::trace::kinds {

// The producer has received the acknowledgement of this record.
struct ValueWritten {
    static constexpr KindFacts kind{130, "value_written", Level::state};

    std::string topic;
    PartitionIndex partition;
    Offset offset;
    std::string key;
    std::string value;
    bool is_tombstone = false;

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("offset", self.offset);
        w.field("key", self.key);
        w.field("value", self.value);
        w.field("is_tombstone", self.is_tombstone);
    }
};

// The consumer has received this record. is_in_memory: it loses all that it has read when its
// process ends.
struct ValueRead {
    static constexpr KindFacts kind{131, "value_read", Level::state};

    std::string topic;
    PartitionIndex partition;
    Offset offset;
    std::string key;
    std::string value;
    bool is_tombstone = false;
    bool is_in_memory = false;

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

}  // namespace glasslog::trace::kinds
