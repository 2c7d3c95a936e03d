#pragma once

// S5 "compaction-keeps-latest": a replica lacks a committed record only if a later one has its key,
// its transaction is aborted, or it is a tombstone older than delete.retention.ms. No value remains
// when the tombstone that has deleted it is missing.

#include "core/protocol/batch/record_batch.hpp"
#include "sim/properties/storage/uncompacted_log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <string>

namespace glasslog::sim {

inline std::optional<std::string> compaction_keeps_latest(const ReplicaFiles& files) {
    const std::map<std::uint64_t, FileRecord> latest = files.log.latest();
    std::map<std::uint64_t, FileRecord> kept;  // the last record of each key in the files
    for (const CommittedBatch& batch : files.committed()) {
        if (batch.facts.is_control || batch.is_aborted) continue;
        const FileBatch* const stored = find_batch(files.segments, batch.facts.base_offset);
        for (const FileRecord& record : batch.records) {
            if (find_record(stored, record.offset) != nullptr) {
                kept[record.key_hash] = record;
                continue;
            }
            if (batch.is_open())
                return fmt::format("offset {} of an open transaction is missing", record.offset);
            if (record.key_hash == 0 || latest.at(record.key_hash).offset > record.offset) continue;
            if (record.value_hash != 0)
                return fmt::format("offset {}, the last value of its key, is missing",
                                   record.offset);
            if (!files.is_expired(batch))
                return fmt::format("the tombstone at {} is missing after {}",
                                   record.offset,
                                   files.now - batch.committed_at);
            const auto older = kept.find(record.key_hash);
            if (older == kept.end() || older->second.value_hash == 0) continue;
            return fmt::format("the value at {} remains without its tombstone at {}",
                               older->second.offset,
                               record.offset);
        }
    }
    return std::nullopt;
}

// delete.retention.ms counts from a pass, and no pass covers a batch before it is committed. This
// finds an early horizon before a record is removed because of it.
inline std::optional<std::string> horizons_late_enough(const ReplicaFiles& files) {
    for (const CommittedBatch& batch : files.committed()) {
        const FileBatch* const stored = find_batch(files.segments, batch.facts.base_offset);
        if (stored == nullptr) continue;
        const protocol::BatchView view = *protocol::BatchView::read(stored->bytes.view());
        if (!view.has_delete_horizon()) continue;
        const std::int64_t delay_ms = view.base_timestamp() - wall_ms(batch.committed_at);
        if (delay_ms >= std::min<std::int64_t>(files.delete_retention_ms, INT32_MAX)) continue;
        return fmt::format("the delete horizon of the batch at {} is only {} ms after its commit",
                           batch.facts.base_offset,
                           delay_ms);
    }
    return std::nullopt;
}

// No later pass maps the records below the cleaner's checkpoint. An old value that is left there
// counts again when the tombstone of its key expires.
inline std::optional<std::string> clean_keys_unique(const ReplicaFiles& files, Offset clean_end) {
    std::map<std::uint64_t, Offset> first;
    for (const CommittedBatch& batch : files.committed()) {
        const FileBatch* const stored = find_batch(files.segments, batch.facts.base_offset);
        if (stored == nullptr || !batch.counts()) continue;
        for (const FileRecord& record : stored->records) {
            if (record.offset >= clean_end) return std::nullopt;
            const auto [at, is_new] = first.try_emplace(record.key_hash, record.offset);
            if (is_new) continue;
            return fmt::format("the log is clean up to {}, but {} and {} have the same key",
                               clean_end,
                               at->second,
                               record.offset);
        }
    }
    return std::nullopt;
}

}  // namespace glasslog::sim
