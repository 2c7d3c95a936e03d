#pragma once

// "committed-records-same" (K5, K13): below their high watermarks all replicas of a partition have
// the same batches. A batch is committed when a leader's high watermark passes it; from then on it
// never changes, and no replica has a higher high watermark.

#include "sim/properties/replica_log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <optional>
#include <string>

namespace glasslog::sim {

class CommittedRecords {
public:
    // The high watermark of a replica has advanced from `before`.
    std::optional<std::string> see(const ReplicaLog& log, Offset before, bool is_leader) {
        for (auto at = log.from(before); at != log.batches.end(); ++at) {
            if (at->last >= log.high_watermark) break;
            if (at->base >= end_) {
                if (!is_leader)
                    return fmt::format(
                        "a follower commits offset {}, which no leader has committed",
                        at->base);
                batches_.push_back(*at);
                end_ = at->last + 1;
                continue;
            }
            const StoredBatch* const known = find(at->base);
            if (known == nullptr || *known == *at) continue;
            return fmt::format(
                "the batch at {} has epoch {} and CRC {}, but epoch {} and CRC {} "
                "was committed",
                at->base,
                at->epoch,
                at->crc,
                known->epoch,
                known->crc);
        }
        return std::nullopt;
    }

    // The first committed batch at or after `from` that the log lacks; nullptr: none.
    const StoredBatch* missing_in(const ReplicaLog& log, Offset from) const {
        const Offset start = std::max(from, log.start);
        auto own = log.from(start);
        for (auto batch = std::ranges::lower_bound(batches_, start, {}, &StoredBatch::last);
             batch != batches_.end();
             ++batch, ++own) {
            if (own == log.batches.end() || *own != *batch) return &*batch;
        }
        return nullptr;
    }

    // A consumer has received records below `end` (K9).
    std::optional<std::string> see_consumed(Offset end) const {
        if (end <= end_) return std::nullopt;
        return fmt::format("a consumer received offset {}, but only offsets below {} are committed",
                           end - 1,
                           end_);
    }

    // A replica compacts the records below `end`.
    std::optional<std::string> see_compacted(Offset end) const {
        if (end <= end_) return std::nullopt;
        return fmt::format("offset {} is compacted, but only offsets below {} are committed",
                           end - 1,
                           end_);
    }

    // The offset after the last committed batch.
    Offset end() const { return end_; }

private:
    const StoredBatch* find(Offset base) const {
        const auto at = std::ranges::lower_bound(batches_, base, {}, &StoredBatch::base);
        return at == batches_.end() || at->base != base ? nullptr : &*at;
    }

    std::deque<StoredBatch> batches_;
    Offset end_{0};
};

}  // namespace glasslog::sim
