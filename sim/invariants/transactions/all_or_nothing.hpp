#pragma once

// T1 "all-or-nothing": at the end, a read_committed consumer receives all records of a committed
// transaction, and none of an aborted one. A commit without a result may have had either outcome.

#include "sim/invariants/transactions/visible_records.hpp"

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

inline std::optional<std::string> all_or_nothing(const History& history,
                                                 const VisibleRecords& visible) {
    for (const auto& [name, client] : history.transactions().clients()) {
        for (const ClientTransaction& transaction : client.transactions) {
            if (auto text = all_or_nothing(history, visible, name, transaction)) return text;
        }
    }
    return std::nullopt;
}

}  // namespace glasslog::sim
