#pragma once

// R12 "snapshot-prefix": a snapshot has the state after the committed records below its end, and
// the epoch of the last of them. Installing a snapshot removes no valid records after its end.

#include "sim/properties/raft/committed_prefix.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

struct SnapshotFacts {
    Offset end;
    LeaderEpoch epoch;
    std::uint64_t fold = 0;
};

// Called when a snapshot is taken or installed.
inline std::optional<std::string> snapshot_prefix(NodeId node,
                                                  const SnapshotFacts& snapshot,
                                                  const CommittedPrefix& committed) {
    const auto* const entry = committed.ending_at(snapshot.end);
    const bool is_prefix =
        entry != nullptr && entry->batch.epoch == snapshot.epoch && entry->fold == snapshot.fold;
    if (is_prefix) return std::nullopt;
    return fmt::format("snapshot {} of epoch {} on node {} differs from the committed log below it",
                       snapshot.end,
                       snapshot.epoch,
                       node);
}

// log: of the node, before it installs the snapshot.
inline std::optional<std::string> keeps_matching_suffix(NodeId node,
                                                        Offset end,
                                                        std::span<const LoggedBatch> log,
                                                        const CommittedPrefix& committed) {
    const LoggedBatch* const own = batch_ending_at(log, end);
    const auto* const entry = committed.ending_at(end);
    if (own == nullptr || entry == nullptr || own == &log.back()) return std::nullopt;
    if (own->chain != entry->batch.chain) return std::nullopt;
    return fmt::format(
        "node {} installs a snapshot that ends at {} and loses valid records after it",
        node,
        end);
}

}  // namespace glasslog::sim
