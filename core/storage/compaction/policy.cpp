#include "core/storage/compaction/policy.hpp"

#include "core/log/elapsed.hpp"

#include <algorithm>

namespace glasslog::storage {

DirtyRange dirty_range(std::span<const SegmentSummary> segments,
                       DirtyRange bounds,
                       const CompactionRequest& request) {
    DirtyRange range{.start = bounds.start, .end = bounds.start};
    std::uint64_t all_bytes = 0;
    std::uint64_t dirty_bytes = 0;
    const std::int64_t lag_ms = request.policy.lag_ms_min;
    for (const SegmentSummary& segment : segments) {
        if (segment.end > bounds.start) {
            const bool is_young =
                lag_ms > 0 && log::elapsed_ms(segment.largest_timestamp, request.now) < lag_ms;
            if (is_young || segment.end > bounds.end) break;
            dirty_bytes += segment.size_bytes;
            range.end = segment.end;
        }
        all_bytes += segment.size_bytes;
    }
    if (dirty_bytes == 0) return range;
    // Large logs are measured in KiB, so that the product fits. The ratio is at least 1, so that it
    // exceeds a setting of 0.
    const std::uint64_t unit = all_bytes >> 40 == 0 ? 1 : 1024;
    const std::uint64_t ratio = dirty_bytes / unit * million / (all_bytes / unit);
    range.ratio = std::max<std::uint32_t>(static_cast<std::uint32_t>(ratio), 1);
    return range;
}

std::uint32_t millionths_of(std::string_view ratio) {
    const std::int64_t millionths = config::parse_scaled(ratio, 6);
    return static_cast<std::uint32_t>(std::min<std::int64_t>(millionths, million));
}

}  // namespace glasslog::storage
