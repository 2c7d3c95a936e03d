#include "core/storage/segment/segment.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::storage {

SegmentIndexes::SegmentIndexes(Offset base, IndexLimits limits)
    : SegmentIndexes(OffsetIndex(base), TimeIndex(base), limits) {}

SegmentIndexes::SegmentIndexes(OffsetIndex offsets, TimeIndex times, IndexLimits limits)
    : offsets_(std::move(offsets)),
      times_(std::move(times)),
      limits_(limits),
      largest_{WallTime(), offsets_.base()},
      end_(offsets_.base()),
      offsets_written_(offsets_.entries().size()),
      times_written_(times_.entries().size()) {
    if (!times_.entries().empty()) largest_ = times_.entries().back();
}

void SegmentIndexes::add(const log::BatchFacts& facts, std::uint64_t position) {
    if (facts.max_timestamp > largest_.timestamp)
        largest_ = {facts.max_timestamp, facts.last_offset};
    // A full index gets no entry for this batch: the caller rolls at the next append.
    if (bytes_since_entry_ > limits_.interval_bytes && !is_full()) {
        offsets_.append(facts.last_offset, position);
        times_.maybe_append(largest_);
        bytes_since_entry_ = 0;
    } else if (facts.base_offset > end_) {
        offsets_.append(facts.last_offset, position);
    }
    end_ = facts.last_offset + 1;
    bytes_since_entry_ += facts.size_bytes;
}

// Recovery takes the largest timestamp of a sealed segment from this entry, without a scan. If the
// batches since the previous entry were left out, retention would delete their records too early,
// and a search by time would skip them. The test `WritesTheIndexesOfASealedSegment` checks it.
void SegmentIndexes::seal() {
    times_.maybe_append(largest_);
}

// One entry of the time index is reserved for seal().
bool SegmentIndexes::is_full() const {
    const std::size_t offsets_max = limits_.index_bytes_max / offset_index_entry_bytes;
    const std::size_t times_max = limits_.index_bytes_max / time_index_entry_bytes;
    return offsets_.entries().size() >= offsets_max || times_.entries().size() + 1 >= times_max;
}

bool SegmentIndexes::reaches_beyond(Offset end) const {
    const auto offsets = offsets_.entries();
    const auto times = times_.entries();
    return (!offsets.empty() && offsets_.base() + offsets.back().relative_offset >= end) ||
           (!times.empty() && times.back().offset >= end);
}

SegmentIndexes::Unwritten SegmentIndexes::take_unwritten() {
    Unwritten unwritten{offsets_.encode_from(offsets_written_), times_.encode_from(times_written_)};
    offsets_written_ = offsets_.entries().size();
    times_written_ = times_.entries().size();
    return unwritten;
}

// A segment without timestamps is as old as its file. If -1 counted as its time, retention would
// delete it at once. The test `KeepsFreshRecordsWithoutTimestamps` checks it.
SegmentSummary Segment::summary() const {
    const bool has_timestamp = largest.timestamp >= WallTime::from_milliseconds(0);
    return {.base = base,
            .end = end,
            .size_bytes = size_bytes,
            .largest_timestamp = has_timestamp ? largest.timestamp : modified_at,
            .has_timestamp = has_timestamp};
}

}  // namespace glasslog::storage
