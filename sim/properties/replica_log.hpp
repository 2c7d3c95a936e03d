#pragma once

// ReplicaLog: the log of one replica as the trace shows it: its batches, log end, high watermark
// and leader.

#include "core/trace/kinds.hpp"

#include <algorithm>
#include <cstdint>
#include <deque>

namespace glasslog::sim {

struct StoredBatch {
    Offset base;
    Offset last;  // inclusive
    LeaderEpoch epoch;
    std::int64_t crc = 0;

    friend bool operator==(const StoredBatch&, const StoredBatch&) = default;
};

struct ReplicaLog {
    std::deque<StoredBatch> batches;
    Offset start{0};
    Offset end{0};
    Offset high_watermark{0};
    NodeId leader = no_node;
    LeaderEpoch leader_epoch = no_leader_epoch;
    bool is_open = false;  // false while the node is down

    void append(const trace::kinds::BatchAppended& batch) {
        batches.push_back({batch.base, batch.last, batch.leader_epoch, batch.crc});
        end = batch.last + 1;
    }

    // Called after a crash or a truncation.
    void cut_to(Offset to) {
        while (!batches.empty() && batches.back().last >= to)
            batches.pop_back();
        end = to;
        high_watermark = std::min(high_watermark, to);
    }

    void start_at(Offset to) {
        while (!batches.empty() && batches.front().last < to)
            batches.pop_front();
        start = std::max(start, to);
    }

    bool has(const StoredBatch& batch) const {
        const auto at = from(batch.base);
        return at != batches.end() && *at == batch;
    }

    // The batch that contains `offset`, or the first one after it.
    std::deque<StoredBatch>::const_iterator from(Offset offset) const {
        return std::ranges::lower_bound(batches, offset, {}, &StoredBatch::last);
    }
};

}  // namespace glasslog::sim
