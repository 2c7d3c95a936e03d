#pragma once

// Selects the segments that retention deletes, as a pure function: whole segments, oldest first, up
// to the first that must be kept.

#include "core/base/ids.hpp"
#include "core/base/time.hpp"

#include <cstdint>
#include <optional>
#include <span>

namespace glasslog::storage {

struct RetentionPolicy {
    std::optional<Duration> time;             // retention.ms; empty: no limit
    std::optional<std::uint64_t> size_bytes;  // retention.bytes; empty: no limit
    bool deletes_by_time_and_size = true;     // cleanup.policy contains "delete"
};

struct SegmentSummary {
    Offset base;
    Offset end;  // the next segment's base, or the log end
    std::uint64_t size_bytes = 0;
    WallTime largest_timestamp;  // if no record has one, the time when the file last changed
    bool has_timestamp = true;   // at least one record has one

    friend bool operator==(const SegmentSummary&, const SegmentSummary&) = default;
};

struct RetentionInput {
    WallTime now;
    Offset log_start;
    Offset high_watermark;
};

enum class RetentionReason : std::uint8_t { time, size, log_start };

// The oldest segments, split by the reason for which they are deleted, in this order.
struct RetentionVerdict {
    std::size_t log_start_count = 0;  // they end at or below the log start
    std::size_t size_count = 0;       // they exceed retention.bytes
    std::size_t time_count = 0;       // they exceed retention.ms

    // Returns how many of the oldest segments to delete.
    std::size_t count() const;
};

// A segment is kept if it ends above the high watermark, or if it is the last one and empty.
// Otherwise it is deleted if
// - now - largest timestamp > time, or
// - the log would still have at least size_bytes without it, or
// - it ends at or below the log start, and is not the last one.
// The reasons can differ from segment to segment: one below the log start does not keep those after
// it, even if its timestamps are in the future.
RetentionVerdict judge_retention(const RetentionPolicy& policy,
                                 std::span<const SegmentSummary> segments,
                                 const RetentionInput& input);

}  // namespace glasslog::storage
