#pragma once

// S5 "compaction-keeps-latest": a replica lacks a committed record only if a later one has its key,
// its transaction is aborted, or it is a tombstone older than delete.retention.ms. No value remains
// when the tombstone that has deleted it is missing.

#include "sim/scenario/storage/uncompacted_log.hpp"

#include <fmt/format.h>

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

}  // namespace glasslog::sim
