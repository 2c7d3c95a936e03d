#pragma once

// Decides the properties of transactions, which sim/specification/transactions.hpp states. A result
// describes a violation, and is empty while the property holds.

#include "core/client/cluster_view.hpp"
#include "core/coordinator/transaction/machine/transaction.hpp"
#include "core/log/batch_facts.hpp"
#include "core/trace/kinds/transaction.hpp"
#include "sim/history/history.hpp"
#include "sim/specification/evidence.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace glasslog::sim {

// The offset that each group has committed for each partition.
using GroupPositions = std::map<std::pair<std::string, TopicPartition>, Offset>;

// Why Kafka allows that a group has two results for an input of a partition, or none.
struct GroupExcuses {
    std::string for_two;
    std::string for_none;
    bool starts_at_latest = false;  // then inputs before its first commit need no result
};

using ExcusesOfGroup = std::function<GroupExcuses(const std::string& group, const TopicPartition&)>;

// Decides the properties that need only the History, after the audit; so they also apply to real
// clusters. committed: the positions at the end, as far as they are known. excuses_of: optional.
void check_transactions(const History& history,
                        const GroupPositions& committed,
                        const Reporter& report,
                        const ExcusesOfGroup& excuses_of = {});

// Reports the violations of "no-precommitted-read" and "no-aborted-read" so far.
void report_wrong_reads(const History& history, const Reporter& report);

// Says why Kafka does not promise atomicity for the transaction of a client that has the record
// `number`. It is empty if Kafka does.
std::string why_not_atomic(const History& history, const std::string& client, std::int64_t number);

// Says why the audit may lack this record although its transaction is committed. A transaction that
// hangs can only hide records, so it excuses nothing else.
std::string why_invisible(const History& history, const std::string& client, std::int64_t number);

// Says why the audit may hide a stored record that a read_committed consumer has rightly received.
// A replica that starts with a commit marker above its high watermark shows the transaction, as in
// Kafka, whose producer snapshots do not keep unreplicated transactions (ProducerStateManager). The
// marker can then be truncated, but only a failure of atomicity lets another decision replace it.
std::string why_hidden_later(const History& history, const AuditedRecord& record);

// --- the transactions of a cluster, as its committed logs show them

// What __transaction_state has committed for one producer id. Its transactions count from 1.
struct ProducerLedger {
    std::string transactional_id;
    coordinator::transaction::Transaction stored;
    std::int64_t number = 0;                                 // the last transaction
    std::map<std::int64_t, log::EndMarker::Kind> decisions;  // by number
    std::set<std::pair<ProducerEpoch, log::EndMarker::Kind>>
        markers;  // those that decisions ask for

    // Applies the next committed record.
    void advance(const coordinator::transaction::Transaction& next);
};

// A transaction whose marker is not committed in a partition yet.
struct OpenTransaction {
    Offset first;
    std::int64_t number = 0;                // as in ProducerLedger
    std::map<Offset, Offset> batches = {};  // the base offset of each, by its last offset
};

// The committed transactional batches of one partition.
struct PartitionLedger {
    std::map<ProducerId, OpenTransaction> open;
    std::map<ProducerId, std::int32_t> coordinator_epochs;  // as in the last marker
};

using ProducerLedgers = std::map<ProducerId, ProducerLedger>;

// --- added-before-data, decision-durable, marker-matches-decision, coordinator-fenced

// Called when a batch is committed. Its marker is committed later, so the transaction is still
// open at the coordinator; an abort may have raised the epoch.
std::optional<std::string> added_before_data(const ProducerLedger& producer,
                                             const client::TopicPartition& partition,
                                             const log::BatchFacts& batch);

// Called when any replica appends a marker.
std::optional<std::string> marker_is_decided(const ProducerLedger& producer,
                                             const trace::kinds::MarkerAppended& marker);

// Called before the next record of the coordinator is applied.
std::optional<std::string> decision_is_kept(const ProducerLedger& producer,
                                            const coordinator::transaction::Transaction& next);

// Called when a marker that ends `open` is committed.
std::optional<std::string> marker_matches_decision(const ProducerLedger& producer,
                                                   const OpenTransaction& open,
                                                   const log::BatchFacts& marker);

// Called when a batch is committed: one marker must not end the batches of two transactions.
std::optional<std::string> marker_precedes_next(const ProducerLedger& producer,
                                                const OpenTransaction& open,
                                                const log::BatchFacts& batch);

// Called when a marker is committed.
std::optional<std::string> coordinator_fenced(const PartitionLedger& partition,
                                              const log::BatchFacts& marker);

// --- transaction-state-follows

// Two committed records of one transactional id, with no other between them.
struct StateChange {
    const std::string& id;
    const coordinator::transaction::Transaction& before;
    const coordinator::transaction::Transaction* after;  // null if the id has expired
    bool has_timed_out = false;  // the coordinator aborts the transaction for this reason
    bool are_clocks_exact = true;
};

std::optional<std::string> state_follows(const StateChange& change);

// --- last-stable-offset-exact, no-hanging-transaction

// The offsets of a leader that has committed all batches of the ledger.
struct StableOffsets {
    Offset log_start;
    Offset last_stable;
    Offset high_watermark;
};

// After a restart, a marker in the log counts before it is committed. That is safe, because its
// decision is committed; so the offset may pass such a transaction. It follows a new log start when
// the deletion has completed. A replica that has begun at the log start knows a transaction only
// from its first batch there.
std::optional<std::string> last_stable_offset_exact(const ProducerLedgers& producers,
                                                    const PartitionLedger& partition,
                                                    const StableOffsets& reported);

// Both are called after the longest timeout has passed without faults. The first describes a
// transaction that is still open in a partition.
std::string hanging_text(const ProducerLedger& producer, const OpenTransaction& open);

std::optional<std::string> no_hanging_transaction(const ProducerLedger& producer);

}  // namespace glasslog::sim
