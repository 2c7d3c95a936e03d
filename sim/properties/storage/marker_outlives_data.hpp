#pragma once

// S6 "marker-outlives-data": a replica lacks a marker only if it has no batch of its transaction,
// and the marker is older than delete.retention.ms, so that followers have had time to copy it.

#include "sim/properties/storage/uncompacted_log.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

inline std::optional<std::string> marker_outlives_data(const ReplicaFiles& files) {
    const auto lacks_marker = [&](Offset offset) {
        return offset < files.end &&
               find_record(find_batch(files.segments, offset), offset) == nullptr;
    };
    for (const CommittedBatch& batch : files.committed()) {
        const Offset base = batch.facts.base_offset;
        if (batch.facts.marker && lacks_marker(base) && !files.is_expired(batch))
            return fmt::format("the marker at {} is missing after {}",
                               base,
                               files.now - batch.committed_at);
        if (batch.marker == no_offset || !lacks_marker(batch.marker)) continue;
        if (find_batch(files.segments, base) == nullptr) continue;
        return fmt::format("the batch at {} remains without its {} marker at {}",
                           base,
                           batch.is_aborted ? "abort" : "commit",
                           batch.marker);
    }
    return std::nullopt;
}

}  // namespace glasslog::sim
