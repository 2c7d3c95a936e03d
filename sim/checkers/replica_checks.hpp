#pragma once

// ReplicaChecks: the properties about replicated partitions (sim/properties), checked at the events
// of all brokers. The logs, and what they may lack, are those of the PromiseModel.

#include "sim/checkers/checker.hpp"
#include "sim/checkers/promises/promise_model.hpp"
#include "sim/cluster/scenario_cluster.hpp"
#include "sim/properties/replication.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

namespace glasslog::sim {

class ReplicaChecks final : public Checker {
public:
    ReplicaChecks(ScenarioCluster& cluster, const PromiseModel& model, Reporter report)
        : cluster_(cluster), model_(model), report_(std::move(report)) {}

    void see(NodeId node, const trace::AnyKind& kind) override;

    void conclude() override;

    // True if all replicas of the partition, "orders-0", are open and have the same batches.
    bool are_equal(const std::string& partition) const;

private:
    // A log has all committed batches below `end`, for as long as its generation is the same.
    struct Complete {
        std::int64_t generation = 0;
        Offset end{0};
    };

    struct Checked {
        OneLeaderPerEpoch leaders;
        bool has_had_leader = false;
        std::size_t loss_count = 0;
        std::map<NodeId, Complete> candidates;
    };

    void see_opened(PromiseModel::Found found, const trace::kinds::LogOpened& opened);
    void see_leader(const TrackedPartition& partition, const TrackedReplica& leader);
    void see_high_watermark(const TrackedPartition& partition, const TrackedReplica& replica);
    void see_consumed(const trace::kinds::RecordConsumed& consumed);
    void see_metadata();
    void check_candidates(const TrackedPartition& partition);
    void check_candidate(const TrackedPartition& partition, const TrackedReplica& replica);
    void note(const Property& property,
              const TrackedPartition& partition,
              const std::optional<std::string>& text,
              std::optional<LossReason> reason = {});

    ScenarioCluster& cluster_;
    const PromiseModel& model_;
    Reporter report_;
    std::map<std::int64_t, Checked> checked_;  // by the serial of the partition
    metadata::ImagePtr image_;                 // the image that was checked last
    bool is_planned_ = false;
};

}  // namespace glasslog::sim
