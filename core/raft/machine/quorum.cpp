#include "core/raft/machine/quorum.hpp"

#include <algorithm>
#include <functional>

namespace glasslog::raft {

Offset majority_end(std::vector<Offset> ends) {
    if (ends.empty()) return no_offset;
    std::sort(ends.begin(), ends.end(), std::greater<>());
    // Half of the voters is not enough. Suppose that A, as leader of {A, B, C}, adds D and commits
    // x with D alone. B and C lack that change, so they count as a majority, and could elect a
    // leader without x. The property `quorum-backed` checks it.
    return ends[ends.size() / 2];
}

Offset truncation_point(const log::EpochCache& own, Offset log_end, const log::EpochEnd& leader) {
    const log::EpochEnd mine = own.end_offset_for(leader.epoch, log_end);
    // The leader's epoch is higher than all epochs in this log: the logs may match up to
    // leader.end.
    if (mine.end == no_offset) return std::min(leader.end, log_end);
    // Both logs have this epoch from the same leader, so they match as far as both have it. If
    // epoch 3 ends at 8 here and at 10 on the leader, then 8 and 9 are from a later epoch that the
    // leader lacks, and go. A cut below 8 could remove committed records. The property
    // `no-committed-truncation` checks it.
    if (mine.epoch == leader.epoch) return std::min({mine.end, leader.end, log_end});
    // This log lacks the leader's epoch, so leader.end says nothing about it. Suppose that it has
    // epochs 3 and 5, and the leader answers with epoch 4. The leader has no record of epoch 5, so
    // all of them go, also those below leader.end. The next fetch compares epoch 3. The property
    // `log-matching` checks it.
    return std::min(mine.end, log_end);
}

}  // namespace glasslog::raft
