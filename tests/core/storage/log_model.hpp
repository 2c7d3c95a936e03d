#pragma once

// LogModel: what a log must contain, in the simplest form: a list of batches. Random work compares
// a PartitionLog with it.

#include "core/log/epoch_cache.hpp"
#include "core/storage/partition_log/partition_log.hpp"
#include "tests/core/storage/storage_lab.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::storage::test {

inline Offset end_of(const BatchSpec& batch) {
    return Offset(batch.base + batch.count);
}

struct LogModel {
    std::vector<BatchSpec> batches;  // also those that were deleted from the start
    Offset start{0};
    Offset end{0};

    void append(const BatchSpec& batch) {
        batches.push_back(batch);
        end = end_of(batch);
    }

    // Removes whole batches, like PartitionLog::truncate_to. Returns the end of those that
    // must remain.
    Offset truncate(Offset to) {
        while (!batches.empty() && end_of(batches.back()) > to) {
            end = Offset(batches.back().base);
            batches.pop_back();
        }
        start = std::min(start, to);
        if (end >= start) return end;
        restart_at(start);
        return Offset(0);
    }

    void restart_at(Offset offset) {
        batches.clear();
        start = end = offset;
    }

    // The bytes of the batches that end in (from, upto].
    std::string text(Offset from, Offset upto) const {
        std::string all;
        for (const BatchSpec& batch : batches) {
            if (end_of(batch) > from && end_of(batch) <= upto)
                all += as_text(make_batch(batch).view());
        }
        return all;
    }

    // True if a log can end here: after a batch, or without records.
    bool may_end_at(Offset offset) const {
        return offset == start || offset == end ||
               std::ranges::any_of(batches, [&](const auto& one) {
                   return end_of(one) == offset || Offset(one.base) == offset;
               });
    }

    std::vector<log::EpochStart> epochs() const {
        std::vector<log::EpochStart> all;
        for (const BatchSpec& batch : batches) {
            if (end_of(batch) <= start) continue;
            const LeaderEpoch epoch(batch.epoch);
            if (all.empty() || all.back().epoch != epoch)
                all.push_back({epoch, std::max(start, Offset(batch.base))});
        }
        return all;
    }

    std::optional<Offset> first_at(std::int64_t time) const {
        for (const BatchSpec& batch : batches) {
            for (int i = 0; i < batch.count; ++i) {
                const Offset offset(batch.base + i);
                if (offset >= start && batch.time >= 0 && batch.time + i >= time) return offset;
            }
        }
        return std::nullopt;
    }

    // The largest timestamp of the records in [from, upto); -1 without one.
    std::int64_t largest_time(Offset from, Offset upto) const {
        std::int64_t largest = -1;
        for (const BatchSpec& batch : batches) {
            const bool is_inside = Offset(batch.base) >= from && end_of(batch) <= upto;
            if (is_inside && batch.time >= 0)
                largest = std::max(largest, batch.time + batch.count - 1);
        }
        return largest;
    }

    // Where the open transaction of a producer begins; empty without one.
    std::optional<Offset> transaction_of(std::int64_t producer) const {
        std::optional<Offset> begin;
        for (const BatchSpec& batch : batches) {
            if (batch.producer != producer) continue;
            if (batch.is_commit) begin.reset();
            if (batch.is_transactional && !begin) begin = Offset(batch.base);
        }
        return begin;
    }

    // The batches of a producer's latest epoch, newest first.
    std::vector<BatchSpec> batches_of(std::int64_t producer) const {
        std::vector<BatchSpec> found;
        for (auto at = batches.rbegin(); at != batches.rend(); ++at) {
            if (at->producer != producer || at->is_commit) continue;
            if (!found.empty() && found.front().producer_epoch != at->producer_epoch) break;
            found.push_back(*at);
        }
        return found;
    }
};

}  // namespace glasslog::storage::test
