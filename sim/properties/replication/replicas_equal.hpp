#pragma once

// "replicas-equal": at the end, when all faults are healed and all replicas are in sync, their logs
// are the same.

#include "sim/properties/replica_log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>

namespace glasslog::sim {

// compacted_end: the replicas may have compacted the batches below it differently.
inline std::optional<std::string> replicas_equal(const ReplicaLog& a,
                                                 const ReplicaLog& b,
                                                 Offset compacted_end = Offset(0)) {
    if (a.end != b.end) return fmt::format("one log ends at {}, the other at {}", a.end, b.end);
    const Offset start = std::max({a.start, b.start, compacted_end});
    auto mine = a.from(start);
    auto theirs = b.from(start);
    for (; mine != a.batches.end() && theirs != b.batches.end(); ++mine, ++theirs) {
        if (*mine != *theirs) return fmt::format("the batches at {} differ", mine->base);
    }
    if (mine == a.batches.end() && theirs == b.batches.end()) return std::nullopt;
    return "one log has more batches than the other";
}

}  // namespace glasslog::sim
