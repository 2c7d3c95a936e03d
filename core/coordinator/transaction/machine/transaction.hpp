#pragma once

// Transaction: all that __transaction_state stores about a transactional id: its producer, and its
// current or last transaction.

#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "core/trace/kinds/transaction.hpp"

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

namespace glasslog::coordinator::transaction {

// Kafka's TransactionState, with its numbers.
enum class Phase : std::int8_t {
    empty,
    ongoing,
    prepare_commit,
    prepare_abort,
    complete_commit,
    complete_abort,
};

// Kafka's names of the phases, by number. Kafka has the last two only in memory.
inline constexpr auto phase_names = trace::spellings_of<trace::TransactionPhase>;

constexpr std::string_view name_of(Phase phase) {
    return phase_names[static_cast<std::size_t>(phase)];
}

// The outcome is decided, and markers are due.
constexpr bool is_prepared(Phase phase) {
    return phase == Phase::prepare_commit || phase == Phase::prepare_abort;
}

constexpr bool is_open(Phase phase) {
    return phase == Phase::ongoing || is_prepared(phase);
}

// True if a record with the phase `after` may replace one with the phase `before`.
constexpr bool may_follow(Phase before, Phase after) {
    if (before == Phase::ongoing) return after == Phase::ongoing || is_prepared(after);
    if (before == Phase::prepare_commit) return after == Phase::complete_commit;
    if (before == Phase::prepare_abort) return after == Phase::complete_abort;
    return after == Phase::empty || after == Phase::ongoing || after == Phase::prepare_abort;
}

// The highest epoch that a producer gets. The one above is reserved for markers: a producer that
// had it could not be fenced, because no higher one exists. initialized() and repeat_end() assert
// that they give out no higher one.
inline constexpr ProducerEpoch epoch_max{INT16_MAX - 1};

// One incarnation of a producer.
struct Producer {
    ProducerId id = no_producer_id;
    ProducerEpoch epoch = no_producer_epoch;

    friend auto operator<=>(const Producer&, const Producer&) = default;
};

// The indexes of partitions, by the name of their topic. No set is empty.
using Partitions = std::map<std::string, std::set<PartitionIndex>>;

// From this transaction.version on, the markers have a higher epoch than the records (KIP-890).
inline constexpr std::int16_t epoch_bump_version = 2;

struct Transaction {
    Producer producer;
    ProducerId previous_id = no_producer_id;  // producer.id of the previous record
    ProducerId next_id = no_producer_id;      // replaces producer.id when the transaction completes
    std::int32_t timeout_ms = 0;
    Phase phase = Phase::empty;
    Partitions partitions;
    WallTime updated;
    WallTime started;
    std::int16_t client_version = 0;  // 0, or the transaction.version that its producer uses

    friend bool operator==(const Transaction&, const Transaction&) = default;
};

using Cause = trace::TransactionCause;

// A record of __transaction_state. Only `id` and `value` are written to the log.
struct Record {
    std::string id;
    std::optional<Transaction> value;  // nullopt if the id has expired
    std::optional<Producer> replaced;  // may obtain the new epoch with InitProducerId (KIP-360)
    Cause cause = Cause::loaded;
    std::string tenant = {};  // if empty, the id keeps the one that it has
};

}  // namespace glasslog::coordinator::transaction
