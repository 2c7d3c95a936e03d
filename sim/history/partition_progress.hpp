#pragma once

// PartitionProgress: which records of a partition a group has processed, and which it has passed.
//
// A gap is judged when the group passes it. So a record that was skipped stays skipped, even if
// retention or compaction removes it later.

#include "core/coordinator/share/machine/offset_ranges.hpp"
#include "sim/history/promises.hpp"

#include <cstdint>

namespace glasslog::sim {

// Why a group has passed a record without processing it.
enum class Bypass : std::uint8_t {
    unexplained,
    deleted,  // it was below the log start
    latest,   // auto.offset.reset has moved the position to the end of the log
};

// A partition as one group reads it.
struct GroupInput {
    const Promises& promises;
    const TopicPartition& partition;
    bool is_read_committed = false;
};

class PartitionProgress {
public:
    using Gaps = coordinator::share::OffsetRanges<Bypass>;

    // Returns false if the record was processed before.
    bool process(Offset offset, const GroupInput& input);

    // An operator has set the position: the group is meant to skip the records up to it, or to
    // process those from it on once more.
    void seek(Offset target);

    // A member may have jumped to the end of the log, which was at most `to`.
    void reset_to_latest(Offset to);

    // True if the record was processed, and no operator has asked for it again.
    bool is_done(Offset offset) const;

    // The offset after the highest processed record.
    Offset end() const { return end_; }

    // The records that the group has passed, if its position is at least `position`.
    Gaps gaps(Offset position, const GroupInput& input) const;

private:
    using Offsets = coordinator::share::OffsetRanges<bool>;

    void add_gaps(Offset to, const GroupInput& input, Gaps& gaps) const;
    Bypass bypass_at(Offset offset, const GroupInput& input) const;

    Offsets processed_;  // false: a seek has asked for the record again
    Offset end_{0};
    Offsets sought_over_;
    Offsets reset_over_;
    Gaps gaps_;
};

}  // namespace glasslog::sim
