#pragma once

// T1 "all-or-nothing": at the end, a read_committed consumer receives all records of a committed
// transaction, and none of an aborted one. A commit without a result may have had either outcome.

#include "sim/properties/transactions/visible_records.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

inline std::optional<std::string> all_or_nothing(const History& history,
                                                 const VisibleRecords& visible,
                                                 const std::string& name,
                                                 const ClientTransaction& transaction) {
    if (!visible.has_effect(name, transaction)) return std::nullopt;
    const bool may_commit = transaction.outcome == TransactionOutcome::committed ||
                            transaction.outcome == TransactionOutcome::in_doubt;
    for (std::int64_t number = transaction.first; number < transaction.end; ++number) {
        if (visible.has(name, number) == may_commit) continue;
        if (may_commit && history.may_be_removed(name, number)) continue;
        return fmt::format("{} is {}, but record {} is {}",
                           transaction_text(name, transaction),
                           may_commit ? "committed" : "aborted",
                           number,
                           may_commit ? "missing" : "visible");
    }
    return std::nullopt;
}

// Up to its last record, the visible log is the log without some records of transactions. The two
// were read at different times, so this does not hold if records can be removed.
inline std::optional<std::string> only_transactions_are_hidden(const History& history,
                                                               const TopicPartition& partition) {
    const auto visible = history.visible_log().find(partition);
    if (visible == history.visible_log().end() || history.is_compacted(partition.topic) ||
        history.may_be_deleted(partition, no_offset))
        return std::nullopt;
    const std::vector<AuditedRecord>& log = history.log().at(partition);
    auto next = log.begin();
    for (const AuditedRecord& record : visible->second) {
        for (; next != log.end() && next->offset < record.offset; ++next) {
            if (history.transactions().find(next->producer, next->number) == nullptr)
                return fmt::format("{} offset {} is in no transaction, but hidden",
                                   partition.text(),
                                   next->offset);
        }
        if (next == log.end() || next->offset != record.offset ||
            next->value_hash != record.value_hash)
            return fmt::format("{} offset {} is visible, but not in the log",
                               partition.text(),
                               record.offset);
        ++next;
    }
    return std::nullopt;
}

inline std::optional<std::string> all_or_nothing(const History& history,
                                                 const VisibleRecords& visible) {
    for (const auto& [partition, log] : history.log()) {
        if (auto text = only_transactions_are_hidden(history, partition)) return text;
    }
    for (const auto& [name, client] : history.transactions().clients()) {
        for (const ClientTransaction& transaction : client.transactions) {
            if (auto text = all_or_nothing(history, visible, name, transaction)) return text;
        }
    }
    return std::nullopt;
}

}  // namespace glasslog::sim
