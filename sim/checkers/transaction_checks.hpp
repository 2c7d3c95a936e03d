#pragma once

// TransactionChecks: checks the properties of sim/properties/transactions during a run and at its
// end. It takes each batch from the PromiseModel when it is committed.

#include "core/coordinator/transaction/machine/log_format.hpp"
#include "sim/checkers/checker.hpp"
#include "sim/checkers/conditions/condition_evaluator.hpp"
#include "sim/checkers/promises/promise_model.hpp"
#include "sim/properties/transactions.hpp"
#include "sim/properties/uncompacted_log.hpp"
#include "sim/world/world.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace glasslog::sim {

class TransactionChecks final : public Checker {
public:
    TransactionChecks(World& world,
                      History& history,
                      const ConditionEvaluator& conditions,
                      const PromiseModel& model,
                      Reporter report)
        : world_(world),
          history_(history),
          conditions_(conditions),
          model_(model),
          report_(std::move(report)) {}

    void see(NodeId node, const trace::AnyKind& kind) override;

    void see_history() override;

    // True if every transaction has ended everywhere.
    bool have_all_ended() const;

    // Makes the transactions due that have begun so far. Each must end, at the latest by its
    // timeout, even if its producer cannot do its work and keeps beginning others.
    void make_due();

    // True if every transaction that is due has ended, or has an excuse of its own.
    bool have_due_ended() const;

    // Called when all transactions have had enough time to end. `obstacle` says why those may be
    // open that are not due; it can be empty.
    void check_hanging(const std::string& obstacle);

    void conclude() override;

private:
    // The last values of a replica in the trace.
    struct Replica {
        bool is_leader = false;
        Offset log_start{0};
        Offset high_watermark{0};
        std::optional<Offset> held_at;  // the last stable offset, if it is below the high watermark
    };

    struct Partition {
        TopicPartition name;
        Offset read_end{0};  // the ledger has the batches below it
        PartitionLedger ledger = {};
        std::map<NodeId, Replica> replicas = {};
        std::map<ProducerId, Offset> last_markers = {};
        std::map<ProducerId, std::int64_t> last_ended = {};  // the numbers are as in ProducerLedger

        // The batches that a leader has appended with its verification turned off. The setting can
        // change before they are committed.
        std::set<std::pair<ProducerId, Offset>> unverified = {};
        std::int32_t incarnation = 0;  // as in TopicFate

        // A transaction has begun while a broker still had the deleted topic with this name. A
        // coordinator names a partition without the id of its topic, so it may mark the wrong one.
        bool is_ambiguous = false;
        bool is_check_planned = false;
    };

    struct Unfinished {
        Evidence evidence;
        bool is_due = false;
    };

    Partition& partition(const TopicPartition& name);
    bool is_leading(NodeId node, const Partition& where) const;
    void see_high_watermark(NodeId node, Partition& where, Offset to);
    void see_appended(Partition& where, const trace::kinds::MarkerAppended& marker);
    void see_states(const Partition& log, const CommittedBatch& batch);
    void see_state(const Partition& log,
                   const std::string& id,
                   const coordinator::transaction::Transaction& state);
    void see_batch(Partition& where, const log::BatchFacts& facts);
    void see_marker(Partition& where, const log::BatchFacts& facts, const UncompactedLog& records);
    void check_stable_offsets(Partition& where);
    std::vector<Unfinished> unfinished() const;
    GroupExcuses excuses_of(const std::string& group, const TopicPartition& partition) const;

    // The producer need not be a client of the history; that of a `drift` load is not.
    void excuse(ProducerId producer, const std::string& reason);

    // producer: no_producer_id if the comparison is about all transactions of the partition.
    Evidence evidence_in(const Partition& where,
                         ProducerId producer,
                         const std::string& text) const;
    void note(const Property& property,
              const Partition& where,
              ProducerId producer,
              const std::optional<std::string>& text);

    BrokerFacts& brokers() const { return conditions_.group_history().brokers(); }

    World& world_;
    History& history_;
    const ConditionEvaluator& conditions_;
    const PromiseModel& model_;
    Reporter report_;
    ProducerLedgers producers_;
    std::map<ProducerId, std::string> excuses_;
    coordinator::transaction::Transactions states_;  // as committed, by transactional id

    // The last abort that a timer has proposed for each id: its producer, and its time. If the
    // clocks are inexact, the time is the start of the transaction. A fail-over can lose the abort.
    std::map<std::string, std::pair<coordinator::transaction::Producer, WallTime>> timeouts_;
    std::map<TopicPartition, Partition> partitions_;
    std::map<std::string, TopicPartition> coordinator_logs_;  // by transactional id
    std::map<ProducerId, std::int64_t> last_due_;  // the numbers are as in ProducerLedger
};

}  // namespace glasslog::sim
