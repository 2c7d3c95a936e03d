#pragma once

// The log of one partition on one node. kind.hpp explains the declarations.

#include "core/protocol/codec/walk.hpp"
#include "core/trace/kinds/kind.hpp"

namespace glasslog::trace::kinds {

struct LogOpened {
    static constexpr KindFacts kind{60, "log_opened", Level::state};
    static constexpr auto about =
        "The log is open, and recovered if that was necessary. This replaces all that was "
        "reported about it before.";

    std::string topic;
    PartitionIndex partition;
    Offset log_start;
    Offset log_end;

    Sentence sentence() const {
        return tr_later("{topic}-{partition} opened, log start {log_start}, end {log_end}");
    }

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("log_start", self.log_start);
        w.field("log_end", self.log_end);
    }
};

struct RecoveryStarted {
    static constexpr KindFacts kind{61, "recovery_started", Level::log};
    static constexpr auto about =
        "The last shutdown was not clean, so every batch from the offset `from` on is checked.";

    std::string topic;
    PartitionIndex partition;
    Offset from;

    Sentence sentence() const { return tr_later("{topic}-{partition} recovery starts at {from}"); }

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("from", self.from);
    }
};

struct RecoveryCut {
    static constexpr KindFacts kind{62, "recovery_cut", Level::log};
    static constexpr auto about =
        "The batch at `offset` is torn or corrupt. Recovery has truncated the log there, which "
        "removed `bytes` from the file.";

    std::string topic;
    PartitionIndex partition;
    Offset offset;
    std::int64_t bytes = 0;

    Sentence sentence() const {
        return Sentence::plural(
            "{topic}-{partition} recovery truncates the log to {offset}, {bytes} byte removed",
            "{topic}-{partition} recovery truncates the log to {offset}, {bytes} bytes removed",
            bytes);
    }

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("offset", self.offset);
        w.field("bytes", self.bytes);
    }
};

struct RecoveryFinished {
    static constexpr KindFacts kind{63, "recovery_finished", Level::log};
    static constexpr auto about = "The log is intact and synced below `log_end`.";

    std::string topic;
    PartitionIndex partition;
    Offset log_end;

    Sentence sentence() const { return tr_later("{topic}-{partition} recovered up to {log_end}"); }

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("log_end", self.log_end);
    }
};

struct BatchAppended {
    static constexpr KindFacts kind{64, "batch_appended", Level::state};
    static constexpr auto about =
        "A batch with the offsets from `base` to `last`, inclusive, was written to the file. It "
        "need not be durable yet. All replicas report the same `crc` for it.";

    std::string topic;
    PartitionIndex partition;
    Offset base;
    Offset last;  // inclusive
    LeaderEpoch leader_epoch;
    std::int64_t bytes = 0;
    std::int32_t records = 0;
    bool is_control = false;
    std::int64_t crc = 0;

    Sentence sentence() const { return tr_later("{topic}-{partition} appends {base} to {last}"); }

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("base", self.base);
        w.field("last", self.last);
        w.field("leader_epoch", self.leader_epoch);
        w.field("bytes", self.bytes);
        w.field("records", self.records);
        w.field("is_control", self.is_control);
        w.field("crc", self.crc, protocol::tagged(0));
    }
};

struct LogSynced {
    static constexpr KindFacts kind{65, "log_synced", Level::state};
    static constexpr auto about = "Everything below `upto` survives a power loss.";

    std::string topic;
    PartitionIndex partition;
    Offset upto;

    Sentence sentence() const { return tr_later("{topic}-{partition} synced below {upto}"); }

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("upto", self.upto);
    }
};

struct HighWatermarkMoved {
    static constexpr KindFacts kind{66, "high_watermark_moved", Level::state};
    static constexpr auto about = "Everything below `to` is committed and visible to consumers.";

    std::string topic;
    PartitionIndex partition;
    Offset to;

    Sentence sentence() const { return tr_later("{topic}-{partition} high watermark {to}"); }

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("to", self.to);
    }
};

struct LogStartMoved {
    static constexpr KindFacts kind{67, "log_start_moved", Level::state};
    static constexpr auto about = "DeleteRecords or retention has removed the records below `to`.";

    std::string topic;
    PartitionIndex partition;
    Offset to;

    Sentence sentence() const { return tr_later("{topic}-{partition} log start {to}"); }

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("to", self.to);
    }
};

struct LogTruncated {
    static constexpr KindFacts kind{68, "log_truncated", Level::state};
    static constexpr auto about =
        "The log has been cut back to end at `to`. `torn_bytes` is the size of an incomplete "
        "batch that was also removed.";

    std::string topic;
    PartitionIndex partition;
    Offset to;
    std::int64_t torn_bytes = 0;

    Sentence sentence() const {
        return tr_later("{topic}-{partition} truncated: records from {to} on are removed");
    }

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("to", self.to);
        w.field("torn_bytes", self.torn_bytes);
    }
};

struct SegmentRolled {
    static constexpr KindFacts kind{69, "segment_rolled", Level::state};
    static constexpr auto about = "A new active segment begins at `base`.";

    std::string topic;
    PartitionIndex partition;
    Offset base;

    Sentence sentence() const { return tr_later("{topic}-{partition} new segment from {base}"); }

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("base", self.base);
    }
};

struct SegmentDeleted {
    static constexpr KindFacts kind{70, "segment_deleted", Level::state};
    static constexpr auto about = "The files of a segment are deleted, or renamed for deletion.";

    std::string topic;
    PartitionIndex partition;
    Offset base;

    Sentence sentence() const { return tr_later("{topic}-{partition} segment {base} deleted"); }

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("base", self.base);
    }
};

struct LeaderChanged {
    static constexpr KindFacts kind{71, "leader_changed", Level::state};
    static constexpr auto about =
        "The replica follows this leader from here on. -1 means that there is no leader.";

    std::string topic;
    PartitionIndex partition;
    NodeId leader = no_node;
    LeaderEpoch leader_epoch;

    Sentence sentence() const {
        return tr_later("{topic}-{partition} leader {leader}, epoch {leader_epoch}");
    }

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("leader", self.leader);
        w.field("leader_epoch", self.leader_epoch);
    }
};

struct PartitionDeleted {
    static constexpr KindFacts kind{72, "partition_deleted", Level::state};
    static constexpr auto about = "The replica was removed from this node.";

    std::string topic;
    PartitionIndex partition;

    Sentence sentence() const { return tr_later("{topic}-{partition} deleted"); }

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("partition", self.partition);
    }
};

struct IsrChanged {
    static constexpr KindFacts kind{73, "isr_changed", Level::state};
    static constexpr auto about = "The leader has a new set of in-sync replicas.";

    std::string topic;
    PartitionIndex partition;
    NodeList isr;
    LeaderEpoch leader_epoch;

    Sentence sentence() const {
        return tr_later("{topic}-{partition} in-sync replicas {isr}, epoch {leader_epoch}");
    }

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("isr", self.isr);
        w.field("leader_epoch", self.leader_epoch);
    }
};

struct SegmentsCompacted {
    static constexpr KindFacts kind{79, "segments_compacted", Level::state};
    static constexpr auto about =
        "A cleaned segment begins to replace the segments from `base` to `upto`. After a crash "
        "in the first steps of this swap, the old segments remain. `removed` has the first 100 "
        "ranges of the removed offsets.";

    std::string topic;
    PartitionIndex partition;
    Offset base;
    Offset upto;
    std::int32_t segments = 0;
    std::int64_t bytes_before = 0;
    std::int64_t bytes_after = 0;
    std::int64_t removed_records = 0;
    OffsetList removed;

    Sentence sentence() const {
        return Sentence::plural(
            "{topic}-{partition} compacted below {upto}, {removed_records} record removed",
            "{topic}-{partition} compacted below {upto}, {removed_records} records removed",
            removed_records);
    }

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("base", self.base);
        w.field("upto", self.upto);
        w.field("segments", self.segments);
        w.field("bytes_before", self.bytes_before);
        w.field("bytes_after", self.bytes_after);
        w.field("removed_records", self.removed_records);
        w.field("removed", self.removed);
    }
};

struct PartitionKinds : KindList<LogOpened,
                                 RecoveryStarted,
                                 RecoveryCut,
                                 RecoveryFinished,
                                 BatchAppended,
                                 LogSynced,
                                 HighWatermarkMoved,
                                 LogStartMoved,
                                 LogTruncated,
                                 SegmentRolled,
                                 SegmentDeleted,
                                 LeaderChanged,
                                 PartitionDeleted,
                                 IsrChanged,
                                 SegmentsCompacted> {
    static constexpr auto title = "Logs of partitions";
    static constexpr auto about =
        "These events describe the replica on their node. The offsets `log_end`, `upto` and `to` "
        "are exclusive.";
};

}  // namespace glasslog::trace::kinds
