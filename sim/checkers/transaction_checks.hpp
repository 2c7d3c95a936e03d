#pragma once

// TransactionChecks: checks the properties of sim/properties/transactions during a run and at its
// end. It reads each batch from a broker's disk when it is committed.

#include "sim/checkers/checker.hpp"
#include "sim/checkers/conditions/condition_evaluator.hpp"
#include "sim/properties/transactions.hpp"
#include "sim/properties/uncompacted_log.hpp"
#include "sim/world/world.hpp"

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::sim {

class TransactionChecks final : public Checker {
public:
    TransactionChecks(World& world,
                      const History& history,
                      ConditionEvaluator& conditions,
                      Reporter report)
        : world_(world), history_(history), conditions_(conditions), report_(std::move(report)) {}

    void see(NodeId node, const trace::AnyKind& kind) override;

    void see_history() override;

    // Describes a transaction that has not ended everywhere; empty if all have ended.
    std::optional<Evidence> unfinished() const;

    // Called once, when all transactions have had enough time to end.
    void check_hanging();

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
        UncompactedLog log;
        PartitionLedger ledger;
        std::map<NodeId, Replica> replicas;
        bool is_check_planned = false;
    };

    Partition& partition(const TopicPartition& name);
    void note(const Property& property,
              const Partition& where,
              const std::optional<std::string>& text);
    void see_high_watermark(NodeId node, Partition& where, Offset to);
    void see_states(const CommittedBatch& batch);
    void see_batch(Partition& where, const log::BatchFacts& facts);
    void see_marker(Partition& where, const log::BatchFacts& facts);
    void check_stable_offsets(Partition& where);

    World& world_;
    const History& history_;
    ConditionEvaluator& conditions_;
    Reporter report_;
    ProducerLedgers producers_;
    std::map<TopicPartition, Partition> partitions_;
};

}  // namespace glasslog::sim
