#pragma once

// One batch of a replicated log, as the checkers store it: hashes instead of bytes.

#include "core/base/ids.hpp"
#include "core/base/random.hpp"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <span>

namespace glasslog::sim {

// digest: hash of the content. chain: hash of this batch and all batches before it. config: number
// of the voter set in the batch; 0: none.
struct LoggedBatch {
    Offset base;
    Offset end;  // exclusive
    LeaderEpoch epoch;
    std::uint32_t config = 0;
    std::uint64_t digest = 0;
    std::uint64_t chain = 0;
};

inline std::uint64_t chain_after(std::uint64_t chain, const LoggedBatch& batch) {
    return StableHash()
        .add(chain)
        .add(static_cast<std::uint64_t>(batch.end.value()))
        .add(static_cast<std::uint64_t>(batch.epoch.value()))
        .add(batch.digest)
        .value();
}

// The hash of the state machine after `batch`. It depends on contents, not on epochs.
inline std::uint64_t fold_after(std::uint64_t fold, const LoggedBatch& batch) {
    return StableHash().add(fold).add(batch.digest).value();
}

// Works like std::ranges::lower_bound, but tries the last elements first, which most checks are
// about.
template <typename Sorted, typename OffsetOf>
auto lower_bound_from_end(const Sorted& sorted, Offset offset, OffsetOf offset_of) {
    constexpr int tried_count_max = 4;
    auto at = sorted.end();
    for (int tried = 0; tried < tried_count_max; ++tried, --at) {
        if (at == sorted.begin() || std::invoke(offset_of, at[-1]) < offset) return at;
    }
    return std::ranges::lower_bound(sorted.begin(), at, offset, {}, offset_of);
}

// log: sorted by offset. nullptr if no batch ends at `end`.
inline const LoggedBatch* batch_ending_at(std::span<const LoggedBatch> log, Offset end) {
    const auto found = lower_bound_from_end(log, end, &LoggedBatch::end);
    return found != log.end() && found->end == end ? &*found : nullptr;
}

// log: sorted by offset. nullptr if no batch begins at `base`.
inline const LoggedBatch* batch_at(std::span<const LoggedBatch> log, Offset base) {
    const auto found = lower_bound_from_end(log, base, &LoggedBatch::base);
    return found != log.end() && found->base == base ? &*found : nullptr;
}

}  // namespace glasslog::sim
