#pragma once

// T11 "no-circular-read": no transaction processes a record that depends on its own results (Adya's
// G1c, with write-read dependencies only: the writes of transactions interleave in Kafka).

#include "sim/history/history.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::sim {

// The client and the first record of a transaction.
using TransactionKey = std::pair<std::string, std::int64_t>;

// The transaction that has written an input.
inline std::optional<TransactionKey> writer_of(const History& history,
                                               const TransactionInput& input) {
    const auto log = history.log().find(input.partition);
    if (log == history.log().end()) return std::nullopt;
    const auto at = std::ranges::lower_bound(log->second, input.offset, {}, &AuditedRecord::offset);
    if (at == log->second.end() || at->offset != input.offset) return std::nullopt;
    const ClientTransaction* const writer = history.transactions().find(at->producer, at->number);
    if (writer == nullptr) return std::nullopt;
    return TransactionKey{at->producer, writer->first};
}

// A transaction, and those that have processed its records.
struct ReadVertex {
    std::int64_t writer_count = 0;
    std::vector<ReadVertex*> readers;
};

using ReadGraph = std::map<TransactionKey, ReadVertex>;

inline void add_reads(const History& history,
                      const std::string& name,
                      const ClientTransaction& transaction,
                      ReadGraph& graph) {
    ReadVertex& reader = graph[{name, transaction.first}];
    for (const TransactionInput& input : transaction.inputs) {
        const std::optional<TransactionKey> writer = writer_of(history, input);
        if (!writer) continue;
        graph[*writer].readers.push_back(&reader);
        ++reader.writer_count;
    }
}

// Removes transactions whose writers are all removed. What remains is in a cycle, or behind one.
inline std::optional<std::string> no_circular_read(const History& history) {
    const TransactionHistory& transactions = history.transactions();
    ReadGraph graph;
    for (const auto& [name, client] : transactions.clients()) {
        for (const ClientTransaction& transaction : client.transactions)
            add_reads(history, name, transaction, graph);
    }
    std::vector<ReadVertex*> removed;
    for (auto& [key, vertex] : graph) {
        if (vertex.writer_count == 0) removed.push_back(&vertex);
    }
    for (std::size_t i = 0; i < removed.size(); ++i) {
        for (ReadVertex* const reader : removed[i]->readers) {
            if (--reader->writer_count == 0) removed.push_back(reader);
        }
    }
    for (const auto& [key, vertex] : graph) {
        if (vertex.writer_count == 0) continue;
        return transaction_text(key.first, *transactions.find(key.first, key.second)) +
               " depends on transactions that have read their own results";
    }
    return std::nullopt;
}

}  // namespace glasslog::sim
