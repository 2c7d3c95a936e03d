#pragma once

// One segment of a log: its file of batches, its indexes, and their state in memory. Index entries
// are written by the same rule as in Kafka, so that Kafka's tools accept the files.

#include "core/base/bytes.hpp"
#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "core/config/settings/topics.hpp"
#include "core/log/aborted_transactions.hpp"
#include "core/log/batch_facts.hpp"
#include "core/runtime/disk.hpp"
#include "core/storage/retention.hpp"
#include "core/storage/segment/offset_index.hpp"
#include "core/storage/segment/time_index.hpp"

#include <memory>
#include <optional>

namespace glasslog::storage {

struct IndexLimits {
    std::uint32_t interval_bytes = settings::index_interval_bytes.default_value;
    std::uint32_t index_bytes_max = settings::segment_index_bytes.default_value;
};

// The two indexes of the active segment, complete in memory. Their entries are written to the files
// at a roll or a close (take_unwritten).
class SegmentIndexes {
public:
    SegmentIndexes(Offset base, IndexLimits limits);

    // Continues the indexes that were read from disk.
    SegmentIndexes(OffsetIndex offsets, TimeIndex times, IndexLimits limits);

    // `facts` begins at `position`. An entry is added when more than interval_bytes were appended
    // since the last one, not counting this batch: (last offset, position), and (largest timestamp
    // so far, the last offset of its batch) when that timestamp is new. A batch after a gap in the
    // offsets always gets an entry in the offset index, which vouches for its base offset.
    void add(const log::BatchFacts& facts, std::uint64_t position);

    // Indexes that were read from disk must learn where their segment ends.
    void continue_at(Offset end) { end_ = end; }

    // Adds the last entry of the time index, which every sealed segment has.
    void seal();

    // True if an index is full. Then a new segment must begin.
    bool is_full() const;

    // True if an entry has an offset at or above `end`, so the index files do not match the
    // segment.
    bool reaches_beyond(Offset end) const;

    struct Unwritten {
        Bytes offset_entries;
        Bytes time_entries;
    };

    // Returns the entries that were added since the last call.
    Unwritten take_unwritten();

    const OffsetIndex& offsets() const { return offsets_; }

    const TimeIndex& times() const { return times_; }

    // The largest timestamp so far, and the last offset of the first batch that has it.
    TimestampOffset largest() const { return largest_; }

    void set_largest(TimestampOffset largest) { largest_ = largest; }

private:
    OffsetIndex offsets_;
    TimeIndex times_;
    IndexLimits limits_;
    TimestampOffset largest_;
    Offset end_;  // after the last batch
    std::uint64_t bytes_since_entry_ = 0;
    std::size_t offsets_written_ = 0;
    std::size_t times_written_ = 0;
};

struct SegmentIndexSnapshot {
    OffsetIndex offsets;
    TimeIndex times;
    bool is_damaged = false;  // both are empty, because their files cannot be trusted
};

// The state of one segment in memory. `file` and `index` of a sealed segment are opened when they
// are first used. A read in progress shares them, so it can finish after the segment was closed or
// deleted.
struct Segment {
    Offset base{};
    Offset end{};  // after its last batch; `base` if it is empty
    std::uint64_t size_bytes = 0;
    TimestampOffset largest{};                  // timestamp -1: no record has a timestamp
    std::optional<WallTime> first_timestamp{};  // the largest one in its first batch
    WallTime modified_at{};                     // the file's time, for retention without timestamps
    WallTime created_at{};                      // for segment.ms without timestamps
    std::shared_ptr<runtime::File> file{};
    std::shared_ptr<const SegmentIndexSnapshot> index{};
    log::AbortedTransactions aborted{};  // its .txnindex, complete
    bool is_compacted = false;           // compaction has written it, or its offsets have gaps

    SegmentSummary summary() const;
};

}  // namespace glasslog::storage
