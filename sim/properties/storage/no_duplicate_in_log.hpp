#pragma once

// I1 "no_duplicate_in_log": a batch of an idempotent producer is in the log only once, however
// often the producer sends it.

#include "sim/properties/replica_log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>

namespace glasslog::sim {

// log: of the leader, which is about to append `batch`. A batch has the same CRC when it is sent
// again.
inline std::optional<std::string> no_duplicate_in_log(const ReplicaLog& log,
                                                      const StoredBatch& batch) {
    const auto same = std::ranges::find(log.batches, batch.crc, &StoredBatch::crc);
    if (same == log.batches.end()) return std::nullopt;
    return fmt::format("the batch at {} is stored again at {}", same->base, batch.base);
}

}  // namespace glasslog::sim
