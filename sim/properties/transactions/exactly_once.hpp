#pragma once

// T9 "exactly-once": in a group that reads, processes and writes, each committed input below the
// group's position is processed in exactly one committed transaction, and no other input in any.

#include "sim/properties/transactions/history_checks.hpp"
#include "sim/properties/transactions/visible_records.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>

namespace glasslog::sim {

// How often each offset was processed, by group and partition.
using ProcessedOffsets = std::map<std::pair<std::string, TopicPartition>, std::map<Offset, int>>;

inline ProcessedOffsets processed_offsets(const History& history, const VisibleRecords& visible) {
    ProcessedOffsets processed;
    for (const auto& [name, client] : history.transactions().clients()) {
        for (const ClientTransaction& transaction : client.transactions) {
            const int count = visible.has_effect(name, transaction) ? 1 : 0;
            for (const TransactionInput& input : transaction.inputs)
                processed[{client.group, input.partition}][input.offset] += count;
        }
    }
    return processed;
}

// Inputs below the first one that the group has received do not count: it may start at `latest`.
inline std::optional<std::string> exactly_once(const std::map<Offset, int>& processed,
                                               const std::vector<AuditedRecord>& inputs,
                                               Offset committed) {
    for (const auto& [offset, count] : processed) {
        if (count > 1) return fmt::format("offset {} has {} committed results", offset, count);
        if (count == 1) committed = std::max(committed, offset + 1);
    }
    for (const AuditedRecord& input : inputs) {
        if (input.offset < processed.begin()->first || input.offset >= committed) continue;
        const auto found = processed.find(input.offset);
        if (found == processed.end() || found->second == 0)
            return fmt::format("offset {} has no committed result", input.offset);
    }
    return std::nullopt;
}

inline std::optional<std::string> exactly_once(const History& history,
                                               const VisibleRecords& visible,
                                               const GroupPositions& committed) {
    static const std::vector<AuditedRecord> empty;
    for (const auto& [key, processed] : processed_offsets(history, visible)) {
        const auto log = history.visible_log().find(key.second);
        const auto position = committed.find(key);
        const auto text = exactly_once(processed,
                                       log == history.visible_log().end() ? empty : log->second,
                                       position == committed.end() ? no_offset : position->second);
        if (text) return fmt::format("{}: {} {}", key.first, key.second.text(), *text);
    }
    return std::nullopt;
}

}  // namespace glasslog::sim
