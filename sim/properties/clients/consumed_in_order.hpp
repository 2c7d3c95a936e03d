#pragma once

// "consumed-in-order": each consumer receives all offsets of a partition in order, without gaps or
// repetitions. After the audit: the received records are the records in the log.

#include "sim/history/history.hpp"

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

// With transactions, offsets have gaps, so a skipped record can only be found in the log.
inline const AuditedRecord* first_skipped(const std::vector<SeenRecord>& seen,
                                          const std::vector<AuditedRecord>& log) {
    for (std::size_t i = 1; i < seen.size(); ++i) {
        const auto next =
            std::ranges::upper_bound(log, seen[i - 1].offset, {}, &AuditedRecord::offset);
        if (next != log.end() && next->offset < seen[i].offset) return &*next;
    }
    return nullptr;
}

// After the audit.
inline std::optional<std::string> consumed_is_in_log(const History& history) {
    for (const auto& [name, consumer] : history.consumers()) {
        for (const auto& [partition, seen] : consumer.seen) {
            const std::vector<AuditedRecord>& records = history.log_for(consumer, partition);
            if (const AuditedRecord* const skipped = first_skipped(seen, records))
                return fmt::format("{} skipped {} offset {}",
                                   name,
                                   partition.text(),
                                   skipped->offset);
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
                const bool may_be_aborted = record.is_transactional && !consumer.is_read_committed;
                if (may_be_aborted && history.is_compacted(partition.topic)) return false;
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
