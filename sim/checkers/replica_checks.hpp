#pragma once

// ReplicaChecks: the properties about replicated partitions (sim/properties), checked at the events
// of all brokers. Which brokers could be elected is read from the active controller.

#include "sim/checkers/checker.hpp"
#include "sim/cluster/scenario_cluster.hpp"
#include "sim/properties/replication.hpp"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace glasslog::sim {

class ReplicaChecks final : public Checker {
public:
    ReplicaChecks(ScenarioCluster& cluster, Reporter report)
        : cluster_(cluster), report_(std::move(report)) {}

    void see(NodeId node, const trace::AnyKind& kind) override;

    void conclude() override;

    // True if all replicas of the partition, "orders-0", are open and have the same batches.
    bool are_equal(const std::string& partition) const;

private:
    struct Partition {
        std::string topic;
        PartitionIndex index;
        std::map<NodeId, ReplicaLog> logs;
        CommittedRecords committed;
        OneLeaderPerEpoch leaders;
        Offset compacted_end{0};  // below it, a replica can have copied cleaned batches
        std::map<NodeId, Offset> complete_ends;  // below these, the logs have all committed batches
    };

    Partition& partition(const std::string& topic, PartitionIndex index);

    ReplicaLog& log(NodeId node, const auto& event) {
        return partition(event.topic, event.partition).logs[node];
    }

    void see_high_watermark(NodeId node, const trace::kinds::HighWatermarkMoved& moved);
    void see_metadata();
    void check_candidates(Partition& partition, Offset from);
    void note(const Property& property,
              const Partition& partition,
              const std::optional<std::string>& text);

    ScenarioCluster& cluster_;
    Reporter report_;
    std::map<std::string, Partition> partitions_;  // by "orders-0"
    metadata::ImagePtr image_;                     // the image that was checked last
    bool is_planned_ = false;
};

}  // namespace glasslog::sim
