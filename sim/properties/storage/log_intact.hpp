#pragma once

// S2, S3 "log-intact": the segments of a replica contain only whole batches, in order. Each
// committed record is as the leader has appended it, and only compaction leaves gaps.

#include "sim/properties/storage/uncompacted_log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <tuple>

namespace glasslog::sim {

// The first offset that is not committed, or has a batch of another leader than the committed one.
inline Offset divergence(const UncompactedLog& log, std::span<const FileSegment> segments) {
    for (const FileSegment& segment : segments) {
        for (const FileBatch& batch : segment.batches) {
            const auto rest = log.from(batch.facts.base_offset);
            if (rest.empty()) return log.end();
            if (rest.front().facts.leader_epoch != batch.facts.leader_epoch)
                return batch.facts.base_offset;
        }
    }
    return log.end();
}

// True if `batch` is `original`, possibly without some of its records.
inline bool is_part_of(const FileBatch& batch, const FileBatch& original) {
    const auto header = [](const log::BatchFacts& f) {
        return std::tie(f.base_offset,
                        f.last_offset,
                        f.producer_id,
                        f.producer_epoch,
                        f.base_sequence,
                        f.is_transactional,
                        f.is_control);
    };
    const auto is_original = [&](const FileRecord& record) {
        const FileRecord* const same = find_record(&original, record.offset);
        return same != nullptr && *same == record;
    };
    return header(batch.facts) == header(original.facts) &&
           std::ranges::all_of(batch.records, is_original);
}

inline std::optional<std::string> log_intact(const ReplicaFiles& files) {
    Offset next = files.segments.front().base;
    for (const FileSegment& segment : files.segments) {
        if (!segment.fault.empty())
            return fmt::format("segment {} has {}", segment.base, segment.fault);
        for (const FileBatch& batch : segment.batches) {
            const Offset base = batch.facts.base_offset;
            if (base < std::max(next, segment.base) || (base > next && base > files.compacted_end))
                return fmt::format("a batch begins at {}, but {} was expected", base, next);
            next = batch.facts.last_offset + 1;
            if (base < files.end && !is_part_of(batch, files.log.from(base).front()))
                return fmt::format("the batch at {} differs from the one that was committed", base);
        }
    }
    return std::nullopt;
}

}  // namespace glasslog::sim
