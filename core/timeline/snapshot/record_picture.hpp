#pragma once

// Transactions, compaction and the contents of records in a snapshot.

#include "core/base/ids.hpp"
#include "core/trace/event.hpp"
#include "core/trace/kinds/transaction.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace glasslog::trace {

// The maximum number of transactional batches and of gaps of a replica, and of records with a
// known content in a partition. Those with the lowest offsets are removed.
inline constexpr std::size_t pictured_records_max = 128;

// Transactional ids beyond this number are not in a snapshot.
inline constexpr std::size_t pictured_transactions_max = 256;

// Further keys are not in the table of a consumer.
inline constexpr std::size_t table_keys_max = 32;

enum class Outcome : std::uint8_t { open, committed, aborted };

// A batch of a transaction, or its marker, in one log.
struct TransactionalPicture {
    Offset base;
    Offset last;  // inclusive
    ProducerId producer_id;
    Outcome outcome = Outcome::open;
    Offset marker{-1};        // the transaction's marker; `base` if this is the marker
    NodeId writer = no_node;  // the client that has received the acknowledgement

    bool is_marker() const { return marker == base; }

    friend bool operator==(const TransactionalPicture&, const TransactionalPicture&) = default;
};

// Offsets whose records compaction has removed.
struct GapPicture {
    Offset base;
    Offset last;  // inclusive

    friend bool operator==(const GapPicture&, const GapPicture&) = default;
};

// What a simulated client has reported about one record.
struct RecordPicture {
    std::string key;  // empty without one
    std::string value;
    bool is_tombstone = false;
    bool is_repeated = false;  // an earlier record has the same key and value

    friend bool operator==(const RecordPicture&, const RecordPicture&) = default;
};

using RecordPictures = std::map<Offset, RecordPicture>;

// The last value of each key that a simulated consumer has read.
struct TablePicture {
    std::map<std::string, std::string> values;
    bool is_in_memory = false;  // it is lost when the process ends

    friend bool operator==(const TablePicture&, const TablePicture&) = default;
};

// A request that the transaction coordinator has rejected. error: a WireError.
struct RejectionPicture {
    ProducerEpoch producer_epoch;
    std::int16_t error = 0;
    EventId event;

    friend bool operator==(const RejectionPicture&, const RejectionPicture&) = default;
};

// A transactional id, as its coordinator reports it. state: as in transaction_changed.
struct TransactionPicture {
    NodeId coordinator = no_node;
    std::set<NodeId> former_coordinators;
    ProducerId producer_id;
    ProducerEpoch producer_epoch;
    Word<TransactionPhase> state;
    std::vector<std::string> partitions;        // "orders-0"
    std::set<std::string> marked;               // those of them that have their marker
    std::optional<RejectionPicture> rejection;  // the last one
    EventId event;                              // the last change of `state`

    friend bool operator==(const TransactionPicture&, const TransactionPicture&) = default;
};

}  // namespace glasslog::trace
