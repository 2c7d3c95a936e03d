#include "sim/history/partition_progress.hpp"

#include <algorithm>
#include <iterator>

namespace glasslog::sim {
namespace {

// Returns nullptr if the ranges have no value for this offset.
const bool* flag_at(const coordinator::share::OffsetRanges<bool>& ranges, Offset offset) {
    const auto found = ranges.pieces().lower_bound(offset);
    if (found == ranges.pieces().end() || found->second.range.first > offset) return nullptr;
    return &found->second.value;
}

// True if the offset has a record for this group, or had one until the log start passed it.
bool is_input(Offset offset, const GroupInput& input) {
    const PartitionFate& fate = input.promises.of(input.partition);
    if (offset >= fate.log_start) {
        return input.promises
            .first_due(input.partition, offset, offset + 1, input.is_read_committed)
            .has_value();
    }
    const OffsetFacts facts = fate.offsets[static_cast<std::size_t>(offset.value())];
    return !facts.is_marker && !(facts.is_aborted && input.is_read_committed);
}

}  // namespace

bool PartitionProgress::process(Offset offset, const GroupInput& input) {
    const bool is_first = flag_at(processed_, offset) == nullptr;
    add_gaps(offset, input, gaps_);
    gaps_.erase({offset, offset});
    processed_.set({offset, offset}, true);
    end_ = std::max(end_, offset + 1);
    return is_first;
}

void PartitionProgress::seek(Offset target) {
    if (target > end_) sought_over_.set({end_, target - 1}, true);
    if (target >= end_) return;
    for (const auto& piece : processed_.within({target, end_ - 1}))
        processed_.set(piece.range, false);
}

void PartitionProgress::reset_to_latest(Offset to) {
    if (end_ < to) reset_over_.set({end_, to - 1}, true);
}

bool PartitionProgress::is_done(Offset offset) const {
    const bool* const flag = flag_at(processed_, offset);
    return flag != nullptr && *flag;
}

PartitionProgress::Gaps PartitionProgress::gaps(Offset position, const GroupInput& input) const {
    Gaps all = gaps_;
    add_gaps(position, input, all);
    return all;
}

void PartitionProgress::add_gaps(Offset to, const GroupInput& input, Gaps& gaps) const {
    if (to <= end_) return;
    const PartitionFate& fate = input.promises.of(input.partition);
    to = std::min(to, Offset(std::ssize(fate.offsets)));
    for (Offset offset = end_; offset < to; ++offset) {
        if (flag_at(sought_over_, offset) == nullptr && is_input(offset, input))
            gaps.set({offset, offset}, bypass_at(offset, input));
    }
}

Bypass PartitionProgress::bypass_at(Offset offset, const GroupInput& input) const {
    const PartitionFate& fate = input.promises.of(input.partition);
    if (flag_at(reset_over_, offset) != nullptr) return Bypass::latest;
    return offset < fate.log_start ? Bypass::deleted : Bypass::unexplained;
}

}  // namespace glasslog::sim
