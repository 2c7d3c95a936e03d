#pragma once

// "consumed-in-order": each consumer receives all offsets of a partition in order, without gaps or
// repetitions. After the audit: the received records are the records in the log.

#include "sim/scenario/history.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::sim {

// Called during the run.
inline std::optional<std::string> consumed_in_order(const History& history) {
    for (const auto& [name, consumer] : history.consumers()) {
        if (consumer.gaps + consumer.repeats == 0) continue;
        return fmt::format("{}: {} gaps and {} repetitions; the first: {}",
                           name,
                           consumer.gaps,
                           consumer.repeats,
                           consumer.first_fault);
    }
    return std::nullopt;
}

// The first record of `seen` that is missing in `log`, which is sorted by offset.
inline const SeenRecord* first_unknown(const std::vector<SeenRecord>& seen,
                                       const std::vector<AuditedRecord>& log) {
    for (const SeenRecord& record : seen) {
        const auto found = std::ranges::lower_bound(log, record.offset, {}, &AuditedRecord::offset);
        const bool is_there = found != log.end() && found->offset == record.offset &&
                              found->value_hash == record.value_hash;
        if (!is_there) return &record;
    }
    return nullptr;
}

// After the audit.
inline std::optional<std::string> consumed_is_in_log(const History& history) {
    static const std::vector<AuditedRecord> empty;
    for (const auto& [name, consumer] : history.consumers()) {
        for (const auto& [partition, seen] : consumer.seen) {
            const auto log = history.log().find(partition);
            const auto& records = log == history.log().end() ? empty : log->second;
            // Every consumer begins at the earliest record, and the log start never decreases.
            const bool deletes = history.may_be_deleted(partition, Offset(-1));
            if (!deletes && !records.empty() && records.front().offset < seen.front().offset &&
                !history.is_compacted(partition.topic)) {
                return fmt::format("{} started at {} offset {}, but the log starts at {}",
                                   name,
                                   partition.text(),
                                   seen.front().offset,
                                   records.front().offset);
            }
            std::vector<SeenRecord> kept;
            std::ranges::copy_if(seen, std::back_inserter(kept), [&](const SeenRecord& record) {
                return !history.may_be_deleted(partition, record.offset) &&
                       !history.is_replaced(partition, record);
            });
            const SeenRecord* const unknown = first_unknown(kept, records);
            if (unknown == nullptr) continue;
            return fmt::format("{} received {} offset {}, which is not in the log",
                               name,
                               partition.text(),
                               unknown->offset);
        }
    }
    return std::nullopt;
}

}  // namespace glasslog::sim
