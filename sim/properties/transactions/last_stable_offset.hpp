#pragma once

// T5 "last-stable-offset-exact": a leader's last stable offset is the start of the oldest open
// transaction, or else its high watermark. T6 "no-hanging-transaction": every transaction ends.

#include "sim/properties/transactions/ledger.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>

namespace glasslog::sim {

// Of a leader that has committed all batches of the ledger.
struct StableOffsets {
    Offset log_start;
    Offset last_stable;
    Offset high_watermark;
};

// After a restart, a marker in the log counts before it is committed. That is safe, because its
// decision is committed; so the offset may pass such a transaction. It follows a new log start when
// the deletion has completed.
inline std::optional<std::string> last_stable_offset_exact(const ProducerLedgers& producers,
                                                           const PartitionLedger& partition,
                                                           const StableOffsets& reported) {
    Offset lowest = reported.high_watermark;
    Offset highest = reported.high_watermark;
    for (const auto& [id, open] : partition.open) {
        const Offset first = std::max(open.first, reported.log_start);
        lowest = std::min(lowest, open.first);
        if (!producers.at(id).decisions.contains(open.number)) highest = std::min(highest, first);
    }
    if (lowest <= reported.last_stable && reported.last_stable <= highest) return std::nullopt;
    return fmt::format("the last stable offset is {}, but should be {}",
                       reported.last_stable,
                       lowest);
}

// Both are called after the longest timeout has passed without faults.
inline std::optional<std::string> no_hanging_transaction(const ProducerLedgers& producers,
                                                         const PartitionLedger& partition) {
    if (partition.open.empty()) return std::nullopt;
    const auto& [id, open] = *partition.open.begin();
    return fmt::format("the transaction of {} at {} has no marker; its coordinator is in state {}",
                       producers.at(id).transactional_id,
                       open.first,
                       name_of(producers.at(id).stored.phase));
}

inline std::optional<std::string> no_hanging_transaction(const ProducerLedgers& producers) {
    for (const auto& [id, producer] : producers) {
        const auto phase = producer.stored.phase;
        if (phase != coordinator::transaction::Phase::ongoing && !is_prepared(phase)) continue;
        return fmt::format("{} stays in state {}", producer.transactional_id, name_of(phase));
    }
    return std::nullopt;
}

}  // namespace glasslog::sim
