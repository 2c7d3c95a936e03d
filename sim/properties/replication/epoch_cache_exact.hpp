#pragma once

// K12 "epoch_cache_exact": the epoch cache of a replica is what its log determines: the first
// offset of each leader epoch. Only the last epoch can be without records. Source: KIP-101.

#include "core/log/epoch_cache.hpp"
#include "sim/properties/replica_log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>

namespace glasslog::sim {

inline std::optional<std::string> epoch_cache_exact(NodeId broker,
                                                    const log::EpochCache& cache,
                                                    const ReplicaLog& log) {
    log::EpochCache from_log;
    for (const StoredBatch& batch : log.batches)
        from_log.assign(batch.epoch, std::max(batch.base, log.start));
    const auto known = cache.entries();
    const auto exact = from_log.entries();
    const bool has_empty_epoch = !known.empty() && known.back().start == log.end;
    const auto with_records = known.first(known.size() - (has_empty_epoch ? 1 : 0));
    if (std::ranges::equal(with_records, exact)) return std::nullopt;
    return fmt::format("the epoch cache of broker {} is not that of its log", broker);
}

}  // namespace glasslog::sim
