#pragma once

// T7 "zombie-fenced": after a producer has been initialized, no earlier producer with the same
// transactional id can commit.

#include "sim/properties/transactions/visible_records.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>

namespace glasslog::sim {

// The client that has replaced the producer of this transaction before its commit, or nullptr. If
// two initializations overlap, either can be the later one.
inline const std::string* successor_of(const TransactionHistory& history,
                                       const TransactionalClient& client,
                                       const ClientTransaction& transaction) {
    const auto is_between = [&](const Initialization& one) {
        return one.requested_at > transaction.initialized_at && one.completed_at != 0 &&
               one.completed_at < transaction.commit_requested_at;
    };
    for (const auto& [name, other] : history.clients()) {
        if (other.transactional_id != client.transactional_id) continue;
        if (std::ranges::any_of(other.initializations, is_between)) return &name;
    }
    return nullptr;
}

inline std::optional<std::string> zombie_fenced(const TransactionHistory& history,
                                                const VisibleRecords& visible) {
    for (const auto& [name, client] : history.clients()) {
        for (const ClientTransaction& transaction : client.transactions) {
            const std::string* const successor = successor_of(history, client, transaction);
            if (successor == nullptr || !visible.has_effect(name, transaction)) continue;
            return fmt::format("{} was committed after {} had taken over the id {}",
                               transaction_text(name, transaction),
                               *successor,
                               client.transactional_id);
        }
    }
    return std::nullopt;
}

}  // namespace glasslog::sim
