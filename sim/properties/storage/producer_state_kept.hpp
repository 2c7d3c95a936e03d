#pragma once

// I5 "producer-state-kept": the files of a replica determine the same producer state as the
// uncompacted log: for a follower that copies them, and for recovery from the newest snapshot.
// Exception: a producer that has expired.

#include "core/log/producer_state.hpp"
#include "sim/properties/storage/uncompacted_log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>

namespace glasslog::sim {

inline log::ProducerState producers_at(const UncompactedLog& log, Offset end) {
    log::ProducerState state;
    for (const CommittedBatch& batch : log.batches()) {
        if (batch.facts.last_offset < end) state.apply(batch.facts);
    }
    return state;
}

inline std::optional<std::string> last_batches_kept(const ReplicaFiles& files) {
    const log::ProducerState state = producers_at(files.log, files.log.end());
    for (const auto& [id, producer] : state.producers()) {
        if (producer.batches().empty()) continue;
        const Offset base = producer.batches().back().base_offset();
        if (base < files.segments.front().base || base >= files.end) continue;
        if (find_batch(files.segments, base) != nullptr) continue;
        return fmt::format("the last batch of producer {}, at {}, is missing", id, base);
    }
    return std::nullopt;
}

// A follower that has copied a compacted log can lack earlier batches of a producer.
inline std::optional<std::string> snapshot_is_a_fold(const ReplicaFiles& files,
                                                     const DiskImage& disk) {
    const std::string& directory = files.segments.front().directory;
    const std::vector<Offset> all = bases_in(disk, directory, storage::SegmentFile::snapshot);
    const auto above = std::ranges::upper_bound(all, files.end);
    if (above == all.begin()) return std::nullopt;
    const Offset at = *(above - 1);
    const Bytes bytes =
        *disk.contents(FileSegment{directory, at, ""}.path(storage::SegmentFile::snapshot));
    const auto entries = log::decode_snapshot(bytes.view());
    if (!entries) return std::nullopt;  // recovery does not use it
    log::ProducerState saved;
    log::load(saved, *entries);
    const log::ProducerState state = producers_at(files.log, at);
    for (const auto& [id, producer] : saved.producers()) {
        const log::ProducerState::Producer* const right = state.find(id);
        if (right == nullptr)
            return fmt::format("snapshot {} has producer {}, but the log does not", at, id);
        if (right->batches().empty() ||
            find_batch(files.segments, right->batches().back().base_offset()) == nullptr)
            continue;
        const bool is_same =
            producer.epoch == right->epoch && !producer.batches().empty() &&
            producer.batches().back().last_offset == right->batches().back().last_offset &&
            producer.batches().back().last_sequence == right->batches().back().last_sequence &&
            (producer.transaction_start == no_offset) == (right->transaction_start == no_offset);
        if (!is_same) return fmt::format("producer {} in snapshot {} differs from the log", id, at);
    }
    return std::nullopt;
}

}  // namespace glasslog::sim
