#pragma once

// Selects the part of a log that compaction may clean, and decides whether it is due, as a pure
// function. docs/explanation/compaction.md, "When a log is compacted".

#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "core/config/settings/logs.hpp"
#include "core/config/settings/topics.hpp"
#include "core/config/values.hpp"
#include "core/storage/retention.hpp"

#include <cstdint>
#include <span>
#include <string_view>

namespace glasslog::storage {

// Ratios are counted in millionths.
inline constexpr std::uint32_t million = 1'000'000;

// Converts the value of a setting such as "0.5". A ratio above 1 counts as 1.
std::uint32_t millionths_of(std::string_view ratio);

// The settings of a topic.
struct CompactionPolicy {
    std::int64_t lag_ms_min = settings::min_compaction_lag_ms.default_value;
    std::int64_t lag_ms_max = settings::max_compaction_lag_ms.default_value;
    std::int64_t delete_retention_ms = settings::delete_retention_ms.default_value;
    std::uint32_t dirty_ratio_min =
        millionths_of(settings::min_cleanable_dirty_ratio.default_value);

    friend bool operator==(const CompactionPolicy&, const CompactionPolicy&) = default;
};

// The share of one compaction in the settings of the broker.
struct CleanerLimits {
    std::size_t map_bytes_max = settings::log_cleaner_dedupe_buffer_size.default_value;
    std::uint32_t load_factor =
        millionths_of(settings::log_cleaner_io_buffer_load_factor.default_value);
    std::int64_t bytes_per_second_max =
        config::parse_scaled(settings::log_cleaner_io_max_bytes_per_second.default_value, 0);
    std::size_t slice_bytes = settings::log_cleaner_io_buffer_size.default_value;

    friend bool operator==(const CleanerLimits&, const CleanerLimits&) = default;
};

// The arguments of PartitionLog::compact.
struct CompactionRequest {
    WallTime now;
    Offset high_watermark;
    CompactionPolicy policy = {};
    CleanerLimits limits = {};
    std::uint64_t free_bytes_min = 0;  // the pass fails with IoCode::full before it leaves less
    // A follower is copying the log from this offset on. While that is among the compacted records,
    // no tombstone or marker expires, or the copy would have to begin again.
    Offset copied_from{INT64_MAX};
};

// The dirty segments of a log that may be cleaned now.
struct DirtyRange {
    Offset start;
    Offset end;               // the end of a segment; `start` if there is no such segment
    std::uint32_t ratio = 0;  // their share of the bytes below `end`
};

// The segments must be sealed and durable. bounds.start is the first offset that no compaction has
// covered, and bounds.end the first that is uncommitted or in an open transaction. The range ends
// before the first segment that reaches beyond bounds.end, or is younger than lag_ms_min.
DirtyRange dirty_range(std::span<const SegmentSummary> segments,
                       DirtyRange bounds,
                       const CompactionRequest& request);

}  // namespace glasslog::storage
