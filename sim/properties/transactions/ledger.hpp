#pragma once

// Ledger: the transactions of a cluster as its committed logs show them, at the coordinators and in
// the partitions.

#include "core/coordinator/transaction/machine/transaction.hpp"
#include "core/log/batch_facts.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

namespace glasslog::sim {

// What __transaction_state has committed for one producer id. Its transactions count from 1.
struct ProducerLedger {
    std::string transactional_id;
    coordinator::transaction::Transaction stored;
    std::int64_t number = 0;                                           // of the last transaction
    std::map<std::int64_t, log::EndMarker::Kind> decisions;            // by number
    std::set<std::pair<ProducerEpoch, log::EndMarker::Kind>> markers;  // that a decision asks for

    // Applies the next committed record.
    void advance(const coordinator::transaction::Transaction& next) {
        using coordinator::transaction::Phase;
        const bool is_open = next.phase == Phase::ongoing || is_prepared(next.phase);
        if (is_open && stored.phase != Phase::ongoing) ++number;
        stored = next;
        if (!is_prepared(next.phase)) return;
        const auto kind = next.phase == Phase::prepare_commit ? log::EndMarker::Kind::commit
                                                              : log::EndMarker::Kind::abort;
        decisions[number] = kind;
        markers.emplace(next.producer.epoch, kind);
    }
};

// A transaction whose marker is not committed in a partition yet.
struct OpenTransaction {
    Offset first;
    std::int64_t number = 0;  // as in ProducerLedger
};

// The committed transactional batches of one partition.
struct PartitionLedger {
    std::map<ProducerId, OpenTransaction> open;
    std::map<ProducerId, std::int32_t> coordinator_epochs;  // of the last marker
};

using ProducerLedgers = std::map<ProducerId, ProducerLedger>;

}  // namespace glasslog::sim
