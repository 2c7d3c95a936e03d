#pragma once

// VisibleRecords: which records of transactions a read_committed consumer received in the audit.

#include "sim/history/history.hpp"

#include <map>
#include <set>
#include <string>
#include <utility>

namespace glasslog::sim {

class VisibleRecords {
public:
    explicit VisibleRecords(const History& history) {
        for (const auto& [partition, log] : history.visible_log()) {
            for (const AuditedRecord& record : log)
                numbers_.emplace(record.producer, record.number);
        }
    }

    bool has(const std::string& client, std::int64_t number) const {
        return numbers_.contains({client, number});
    }

    // One record that a read_committed consumer has received proves the commit of all.
    bool has_effect(const std::string& client, const ClientTransaction& transaction) const {
        const auto first = numbers_.lower_bound({client, transaction.first});
        return first != numbers_.lower_bound({client, transaction.end}) ||
               transaction.outcome == TransactionOutcome::committed ||
               !transaction.isolated_reader.empty();
    }

private:
    std::set<std::pair<std::string, std::int64_t>> numbers_;
};

}  // namespace glasslog::sim
