#include "core/storage/integrity/batch_check.hpp"

#include <fmt/format.h>

namespace glasslog::storage {

std::optional<std::string> BatchCheck::accept(const protocol::BatchView& batch,
                                              std::uint64_t position,
                                              const Witnesses& witnesses) {
    const Offset base = batch.base_offset();
    const bool is_valid = base >= Offset(0) && base.value() < INT64_MAX - INT32_MAX &&
                          batch.last_offset_delta() >= 0 && base >= next_;
    const std::optional<Offset> indexed =
        witnesses.index == nullptr ? std::nullopt : witnesses.index->last_offset_at(position);
    const bool is_expected = base == next_ || witnesses.allows_any_gap;
    if (!is_valid || !(indexed ? batch.last_offset() == *indexed : is_expected))
        return fmt::format("the base offset {} is out of place", base);
    const std::optional<LeaderEpoch> epoch = witnesses.epochs == nullptr
                                                 ? std::nullopt
                                                 : witnesses.epochs->epoch_at(batch.last_offset());
    // A batch without an epoch is no exception. Those of `glasslog backup` have none, and would
    // pass for the batches of any log if somebody put their file in the place of a segment.
    if (epoch && batch.leader_epoch() != *epoch)
        return fmt::format("the leader epoch {} should be {}", batch.leader_epoch(), *epoch);
    next_ = batch.next_offset();
    return std::nullopt;
}

}  // namespace glasslog::storage
