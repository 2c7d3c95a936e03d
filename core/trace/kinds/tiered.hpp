#pragma once

// Tiered storage on the node of the event. Offsets are ranges [base, upto).

#include "core/base/ids.hpp"
#include "core/protocol/codec/walk.hpp"
#include "core/trace/kinds/kind.hpp"

#include <cstdint>
#include <string>

namespace glasslog::trace::kinds {

// The leader has copied a segment to the store, and the metadata says so.
struct SegmentCopied {
    static constexpr KindFacts kind{380, "segment_copied", Level::state};

    std::string topic;
    PartitionIndex partition;
    Offset base;
    Offset upto;
    std::int64_t bytes = 0;

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("base", self.base);
        w.field("upto", self.upto);
        w.field("bytes", self.bytes);
    }
};

// The leader has removed the objects of a segment whose copy had finished.
struct RemoteSegmentDeleted {
    static constexpr KindFacts kind{381, "remote_segment_deleted", Level::state};

    std::string topic;
    PartitionIndex partition;
    Offset base;
    Offset upto;
    std::int64_t bytes = 0;

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("base", self.base);
        w.field("upto", self.upto);
        w.field("bytes", self.bytes);
    }
};

// The records of this replica below `to` are only in the store.
struct LocalStartMoved {
    static constexpr KindFacts kind{382, "local_start_moved", Level::state};

    std::string topic;
    PartitionIndex partition;
    Offset to;

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("to", self.to);
    }
};

// A Fetch gets these records from the store.
struct RemoteRead {
    static constexpr KindFacts kind{383, "remote_read", Level::state};

    std::string topic;
    PartitionIndex partition;
    Offset base;
    Offset upto;
    std::int64_t bytes = 0;

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("base", self.base);
        w.field("upto", self.upto);
        w.field("bytes", self.bytes);
    }
};

// A follower has skipped the records that are in the store. Its local log is empty and begins at
// `local_start`. Follows LogTruncated.
struct StartedFromStore {
    static constexpr KindFacts kind{384, "started_from_store", Level::state};

    std::string topic;
    PartitionIndex partition;
    Offset log_start;
    Offset local_start;

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("log_start", self.log_start);
        w.field("local_start", self.local_start);
    }
};

}  // namespace glasslog::trace::kinds
