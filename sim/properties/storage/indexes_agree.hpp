#pragma once

// S8 "indexes-agree": every entry of an offset index or a time index is true for the batches of its
// segment, and a cleaned segment lists the aborted transactions that still have records.

#include "core/log/aborted_transactions.hpp"
#include "core/storage/segment/time_index.hpp"
#include "sim/properties/storage/uncompacted_log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>

namespace glasslog::sim {

inline bool is_offset_index_right(const FileSegment& segment, const Bytes& bytes) {
    const auto index = storage::decode_offset_index(bytes.view(),
                                                    {segment.base, INT32_MAX},
                                                    storage::Padding::none);
    return index && std::ranges::all_of(index->entries(), [&](const auto& entry) {
               const auto position = static_cast<std::uint64_t>(entry.position);
               const auto at =
                   std::ranges::lower_bound(segment.batches, position, {}, &FileBatch::position);
               return at != segment.batches.end() && at->position == position &&
                      at->facts.last_offset == segment.base + entry.relative_offset;
           });
}

// An entry has the largest timestamp up to its offset.
inline bool is_time_index_right(const FileSegment& segment, const Bytes& bytes) {
    const auto index =
        storage::decode_time_index(bytes.view(), segment.base, storage::Padding::none);
    return index && std::ranges::all_of(index->entries(), [&](const auto& entry) {
               WallTime largest;
               for (const FileBatch& batch : segment.batches) {
                   if (batch.facts.base_offset <= entry.offset)
                       largest = std::max(largest, batch.facts.max_timestamp);
               }
               return largest == entry.timestamp;
           });
}

// The index of another segment can still be in memory.
inline std::optional<std::string> aborted_are_listed(const ReplicaFiles& files,
                                                     const DiskImage& disk) {
    const FileSegment& last = files.segments.back();
    if (last.ending.empty()) return std::nullopt;
    const Bytes bytes = disk.contents(last.path(storage::SegmentFile::txn_index)).value_or(Bytes());
    const auto index = log::decode_transaction_index(bytes.view(), last.base);
    if (!index) return fmt::format("the transaction index of segment {} is invalid", last.base);
    for (const CommittedBatch& batch : files.committed()) {
        const Offset base = batch.facts.base_offset;
        const FileBatch* const stored = find_batch(files.segments, base);
        if (stored == nullptr || batch.marker < last.base || batch.marker >= files.end) continue;
        const auto entry =
            std::ranges::find(*index, batch.marker, &log::AbortedTransaction::last_offset);
        const bool is_listed = entry != index->end() && entry->first_offset <= base;
        if (is_listed == batch.is_aborted || stored->records.empty()) continue;
        return fmt::format("the transaction index of segment {} is wrong for the batch at {}",
                           last.base,
                           base);
    }
    return std::nullopt;
}

inline std::optional<std::string> indexes_agree(const ReplicaFiles& files, const DiskImage& disk) {
    for (const FileSegment& segment : files.segments) {
        const std::string offsets = segment.path(storage::SegmentFile::offset_index);
        const std::string times = segment.path(storage::SegmentFile::time_index);
        if (!is_offset_index_right(segment, disk.contents(offsets).value_or(Bytes())))
            return offsets + " has a wrong entry";
        if (!is_time_index_right(segment, disk.contents(times).value_or(Bytes())))
            return times + " has a wrong entry";
    }
    return aborted_are_listed(files, disk);
}

}  // namespace glasslog::sim
