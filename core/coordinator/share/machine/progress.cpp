#include "core/coordinator/share/machine/progress.hpp"

#include "core/base/check.hpp"

namespace glasslog::coordinator::share {
namespace {

// Compares two deliveries that are available or archiving.
bool is_later(const Delivery& one, const Delivery& other) {
    return std::pair(one.state, one.count) > std::pair(other.state, other.count);
}

}  // namespace

std::string ShareKey::text() const {
    return fmt::format("{}:{}:{}", group, topic.text(), index);
}

std::string_view name(RecordState state) {
    return trace::spelling(traced(state));
}

RecordState stored_state(std::int8_t number) {
    const auto state = static_cast<RecordState>(number);
    return state <= RecordState::acquired ? RecordState::available
                                          : std::min(state, RecordState::archived);
}

// Writes can arrive out of order. Suppose that the write "7 is released" times out and is repeated,
// and "7 is accepted" follows. If the first copy arrived last and replaced the state, the next
// leader would deliver an accepted record. So a finished state is never replaced, and an unfinished
// one only by a later one. The test `WritesInAnyOrderRestoreExactlyTheFinishedRecords` checks it.
void Progress::merge(OffsetRange range, const Delivery& delivery) {
    range.first = std::max({range.first, start, all_offsets.first});
    if (range.first > range.last || range.last > all_offsets.last) return;
    const auto before = deliveries.within(range);
    deliveries.set(range, delivery);
    for (const auto& [part, old] : before) {
        if (old.is_finished() || (!delivery.is_finished() && is_later(old, delivery)))
            deliveries.set(part, old);
    }
}

void Progress::merge(const Progress& other) {
    raise_start(other.start);
    for (const auto& [last, piece] : other.deliveries.pieces())
        merge(piece.range, piece.value);
}

// The start is limited to half of all offsets, so that sums of offsets and counts cannot overflow.
void Progress::raise_start(Offset to) {
    start = std::max(start, std::min(to, Offset(INT64_MAX / 2)));
    deliveries.erase_below(start);
}

std::int32_t Progress::finished_count() const {
    std::int64_t count = 0;
    for (const auto& [last, piece] : deliveries.pieces()) {
        if (piece.value.is_finished()) count += piece.range.count();
    }
    return static_cast<std::int32_t>(std::min<std::int64_t>(count, INT32_MAX));
}

}  // namespace glasslog::coordinator::share
