#pragma once

// Computes the commit index of a majority, and compares logs. The functions are pure.

#include "core/base/ids.hpp"
#include "core/log/epoch_cache.hpp"

#include <vector>

namespace glasslog::raft {

// The highest offset that a majority of the log ends has reached: element n/2 of the n ends in
// descending order. no_offset if `ends` is empty.
//   {9, 7, 5} -> 7     {9, 7, 5, 3} -> 5     {9} -> 9
Offset majority_end(std::vector<Offset> ends);

// The end of a log: the epoch of its last record, and the offset after it.
struct LogTail {
    LeaderEpoch epoch;
    Offset end;

    // Compares the last epoch first, then the end offset: the greater one is more up to date (Raft
    // 5.4.1).
    friend auto operator<=>(const LogTail&, const LogTail&) = default;
};

// The offset to which a follower truncates its log. leader: the diverging epoch in the leader's
// fetch response, with its end offset there (KIP-101, KIP-595).
Offset truncation_point(const log::EpochCache& own, Offset log_end, const log::EpochEnd& leader);

}  // namespace glasslog::raft
