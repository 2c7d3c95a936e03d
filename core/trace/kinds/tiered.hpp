#pragma once

// Tiered storage on one node. kind.hpp explains the declarations.

#include "core/trace/kinds/kind.hpp"

namespace glasslog::trace::kinds {

struct SegmentCopied {
    static constexpr KindFacts kind{380, "segment_copied", Level::state};
    static constexpr auto about =
        "The leader has copied a segment to the store, and has recorded that in the metadata.";

    std::string topic;
    PartitionIndex partition;
    Offset base;
    Offset upto;
    std::int64_t bytes = 0;

    Sentence sentence() const {
        return tr_later("{topic}-{partition} copied to the store: from {base}, below {upto}");
    }

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("base", self.base);
        w.field("upto", self.upto);
        w.field("bytes", self.bytes);
    }
};

struct RemoteSegmentDeleted {
    static constexpr KindFacts kind{381, "remote_segment_deleted", Level::state};
    static constexpr auto about =
        "The leader has removed the objects of a segment whose copy had finished.";

    std::string topic;
    PartitionIndex partition;
    Offset base;
    Offset upto;
    std::int64_t bytes = 0;

    Sentence sentence() const {
        return tr_later("{topic}-{partition} segment {base} deleted from the store");
    }

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("base", self.base);
        w.field("upto", self.upto);
        w.field("bytes", self.bytes);
    }
};

struct LocalStartMoved {
    static constexpr KindFacts kind{382, "local_start_moved", Level::state};
    static constexpr auto about = "The records of this replica below `to` are only in the store.";

    std::string topic;
    PartitionIndex partition;
    Offset to;

    Sentence sentence() const {
        return tr_later("{topic}-{partition} records below {to} are only in the store");
    }

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("to", self.to);
    }
};

struct RemoteRead {
    static constexpr KindFacts kind{383, "remote_read", Level::state};
    static constexpr auto about = "A Fetch gets these records from the store.";

    std::string topic;
    PartitionIndex partition;
    Offset base;
    Offset upto;
    std::int64_t bytes = 0;

    Sentence sentence() const {
        return tr_later("{topic}-{partition} read from the store: from {base}, below {upto}");
    }

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("base", self.base);
        w.field("upto", self.upto);
        w.field("bytes", self.bytes);
    }
};

struct StartedFromStore {
    static constexpr KindFacts kind{384, "started_from_store", Level::state};
    static constexpr auto about =
        "A follower has skipped the records that are in the store. Its local log is empty and "
        "begins at `local_start`. This follows `log_truncated`.";

    std::string topic;
    PartitionIndex partition;
    Offset log_start;
    Offset local_start;

    Sentence sentence() const {
        return tr_later("{topic}-{partition} skips to {local_start}; the store has the rest");
    }

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("log_start", self.log_start);
        w.field("local_start", self.local_start);
    }
};

struct TieredKinds
    : KindList<SegmentCopied, RemoteSegmentDeleted, LocalStartMoved, RemoteRead, StartedFromStore> {
    static constexpr auto title = "Tiered storage";
    static constexpr auto about = "The offsets from `base` to `upto` exclude `upto`.";
};

}  // namespace glasslog::trace::kinds
