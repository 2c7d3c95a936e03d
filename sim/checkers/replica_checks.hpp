#pragma once

// ReplicaChecks: the theorems about replicated partitions (sim/properties), checked at the events
// of all brokers. Which brokers could be elected is read from the active controller.

#include "sim/cluster/scenario_cluster.hpp"
#include "sim/properties/replication/committed_records.hpp"
#include "sim/properties/replication/one_leader_per_epoch.hpp"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace glasslog::sim {

// The names of all checks, without "replication-sound", which stands for all of them.
const std::vector<std::string>& replica_promises();

class ReplicaChecks {
public:
    using Broken = UniqueFunction<void(const std::string& promise, const std::string& text)>;

    ReplicaChecks(ScenarioCluster& cluster, Broken broken)
        : cluster_(cluster), broken_(std::move(broken)) {}

    void see(NodeId node, const trace::AnyKind& kind);

    // Called at the end, when all nodes are idle.
    void conclude();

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
    };

    Partition& partition(const std::string& topic, PartitionIndex index);

    ReplicaLog& log(NodeId node, const auto& event) {
        return partition(event.topic, event.partition).logs[node];
    }

    void see_high_watermark(NodeId node, const trace::kinds::HighWatermarkMoved& moved);
    void see_metadata();
    void check_candidates(Partition& partition, Offset from);
    void note(const std::string& promise,
              const Partition& partition,
              const std::optional<std::string>& text);

    ScenarioCluster& cluster_;
    Broken broken_;
    std::map<std::string, Partition> partitions_;  // by "orders-0"
    metadata::ImagePtr image_;                     // that was checked last
    bool is_planned_ = false;
};

}  // namespace glasslog::sim
