#include "core/storage/retention.hpp"

#include "core/log/elapsed.hpp"

#include <algorithm>

namespace glasslog::storage {

namespace {

enum class MayLast : std::uint8_t { go, stay };

// Counts the segments from `first` on that satisfy `goes`, up to the first one that must be kept. A
// segment with uncommitted records always stays. Otherwise the leader could delete a record before
// any follower has it, and still acknowledge it when they have skipped to the new log start.
// `PartitionLog::State::apply_retention` asserts it.
template <typename F>
std::size_t count_from(std::size_t first,
                       std::span<const SegmentSummary> segments,
                       const RetentionInput& input,
                       MayLast may_last,
                       F goes) {
    std::size_t next = first;
    for (; next < segments.size(); ++next) {
        const SegmentSummary& segment = segments[next];
        const bool is_last = next + 1 == segments.size();
        if (is_last && (segment.size_bytes == 0 || may_last == MayLast::stay)) break;
        if (segment.end > input.high_watermark || !goes(segment)) break;
    }
    return next - first;
}

}  // namespace

std::size_t RetentionVerdict::count() const {
    return log_start_count + size_count + time_count;
}

RetentionVerdict judge_retention(const RetentionPolicy& policy,
                                 std::span<const SegmentSummary> segments,
                                 const RetentionInput& input) {
    RetentionVerdict verdict;
    verdict.log_start_count =
        count_from(0, segments, input, MayLast::stay, [&](const SegmentSummary& segment) {
            return segment.end <= input.log_start;
        });
    if (!policy.deletes_by_time_and_size) return verdict;

    if (policy.size_bytes) {
        std::uint64_t total = 0;
        for (const SegmentSummary& segment : segments.subspan(verdict.count()))
            total += segment.size_bytes;
        std::uint64_t excess = total - std::min(total, *policy.size_bytes);
        verdict.size_count = count_from(verdict.count(),
                                        segments,
                                        input,
                                        MayLast::go,
                                        [&](const SegmentSummary& segment) {
                                            if (excess < segment.size_bytes || excess == 0)
                                                return false;
                                            excess -= segment.size_bytes;
                                            return true;
                                        });
    }
    if (policy.time) {
        verdict.time_count =
            count_from(verdict.count(),
                       segments,
                       input,
                       MayLast::go,
                       [&](const SegmentSummary& segment) {
                           return log::elapsed_ms(segment.largest_timestamp, input.now) >
                                  policy.time->milliseconds();
                       });
    }
    return verdict;
}

}  // namespace glasslog::storage
