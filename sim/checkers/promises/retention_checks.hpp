#pragma once

// RetentionChecks: all other checks ignore the records below the log start, so these make sure that
// it moves only as far as retention and DeleteRecords allow. They also check that the store has the
// records of a tiered log that its leader has deleted from its disk.

#include "sim/checkers/checker.hpp"
#include "sim/checkers/promises/promise_model.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace glasslog::sim {

class RetentionChecks final : public Checker {
public:
    RetentionChecks(World& world,
                    const History& history,
                    const PromiseModel& model,
                    Reporter report)
        : world_(world), history_(history), model_(model), report_(std::move(report)) {}

    void see(NodeId node, const trace::AnyKind& kind) override;

    void conclude() override;

private:
    // A replica has deleted records that are not old, so the rest of its log must have had
    // retention.bytes. That includes writes in progress, which the trace shows only later.
    struct SizeClaim {
        TopicPartition partition;
        std::int64_t serial = 0;
        NodeId machine = no_node;
        std::int64_t generation = 0;
        Offset from;  // after the last young record that was deleted
        std::int64_t bytes = 0;
        std::int64_t wall_ms = 0;  // the latest timestamp that a producer could have written
    };

    void see_log_start(PromiseModel::Found found);
    const CommittedBatch* last_young_batch(const TrackedPartition& partition,
                                           std::int64_t retention_ms,
                                           NodeId clock) const;
    bool is_settled(const SizeClaim& claim, bool is_final);
    void check_store(const TrackedPartition& partition, Offset start);
    void report_deletion(PromiseModel::Found found,
                         const std::optional<std::string>& text,
                         std::string excuse = {});

    World& world_;
    const History& history_;
    const PromiseModel& model_;
    Reporter report_;
    std::vector<SizeClaim> claims_;  // each is settled by the next records that are committed
};

}  // namespace glasslog::sim
