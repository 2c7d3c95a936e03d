#pragma once

// PromiseModel: follows the committed log and the replicas of each partition, and decides whether
// the run is still strict. It writes that into the Promises of the History. It reports nothing, and
// sees each event before the checkers do. docs/explanation/promises.md explains the rules.
//
// By the same rules, its gate refuses a random fault that would make the run wild.

#include "core/trace/kinds/partition.hpp"
#include "sim/checkers/checker.hpp"
#include "sim/checkers/promises/clock_errors.hpp"
#include "sim/checkers/promises/guardians.hpp"
#include "sim/checkers/promises/tracked_partition.hpp"
#include "sim/cluster/scenario_cluster.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace glasslog::sim {

class PromiseModel final : public Checker {
public:
    // An open replica of a topic that exists. It is false for any other.
    struct Found {
        const TrackedPartition* partition = nullptr;
        const TrackedReplica* replica = nullptr;

        explicit operator bool() const { return replica != nullptr; }
    };

    // Without `reads_records`, it needs less memory, but knows nothing of keys and transactions.
    PromiseModel(ScenarioCluster& cluster, History& history, bool reads_records);

    void see(NodeId node, const trace::AnyKind& kind) override;

    bool watches_ensemble() const override { return true; }

    // The partitions that exist, including the metadata log.
    const std::map<TopicPartition, TrackedPartition>& partitions() const { return partitions_; }

    Found find(NodeId machine, const std::string& topic, PartitionIndex index) const;

    // The latest metadata that any node has had. It is never null, and never goes back.
    const metadata::ImagePtr& image() const { return image_; }

    // How far the faults so far may have moved the wall clocks of any two nodes against each other.
    std::int64_t clock_error_ms() const { return clocks_.spread_ms(cluster_.world().now()); }

    const ClockErrors& clocks() const { return clocks_; }

    // How far ahead of its clock a load may set the timestamp of a record.
    std::int64_t timestamp_lead_ms() const;

    // The shortest time after which any broker may have forgotten a producer.
    std::int64_t producer_expiration_ms() const {
        return producer_expiration_ms_ - clock_error_ms();
    }

    // --- the gate

    // True if the run would stay strict after this fault, as far as the present state shows. `path`
    // is the file that it damages. Unless `guards_all`, only partitions with several replicas
    // count.
    bool admits(const FaultKind& kind, NodeId node, const std::string& path, bool guards_all) const;

    // True if the other servers can do all the work: they have a majority of the voters, and
    // min.insync.replicas of each partition.
    bool can_do_without(const std::set<NodeId>& servers) const;
    bool has_majority_without(const std::set<NodeId>& servers) const;

private:
    struct Machine {
        NodeId broker = no_node;       // its node.id
        metadata::StaticConfigs file;  // what the present process has read
        metadata::ImagePtr image;
        bool is_wiped = false;  // the controller still knows the directories of its former disk
        Offset quorum_end{0};   // the highest that its log of the quorum has had
        std::set<FaultId> wounds;
    };

    Machine& machine_of(NodeId node);
    TrackedReplica& replica_of(TrackedPartition& partition, NodeId machine);
    TrackedPartition* partition_of(const std::string& topic, PartitionIndex index);
    TrackedPartition& add_partition(const TopicPartition& name, const Uuid& topic_id);

    // These are in promise_model.cpp.
    void see_replica(NodeId node, const trace::AnyKind& kind);
    void see_opened(NodeId node, const trace::kinds::LogOpened& opened);
    void see_appended(NodeId node, const trace::kinds::BatchAppended& batch);
    void see_leader(TrackedPartition& partition, TrackedReplica& replica);
    void see_deleted(NodeId node, const trace::kinds::PartitionDeleted& deleted);
    void commit(TrackedPartition& partition, const TrackedReplica& leader);

    // These are in model_metadata.cpp.
    void see_znode(const std::string& path);
    void see_metadata(NodeId node);
    void see_begun_deletions(NodeId node,
                             const metadata::Image& former,
                             const metadata::Image& own);
    void read_limits(TrackedPartition& partition, TrackedReplica& replica);
    void adopt(metadata::ImagePtr image, const metadata::Image* ancestor);
    void end_topic(const metadata::Topic& topic);
    void change_topic(const metadata::Image& before,
                      const metadata::Image* ancestor,
                      const metadata::Topic& topic);
    void change_partition(TrackedPartition& partition, const PartitionChange& change);
    bool allows_unclean_election(const TrackedPartition& partition,
                                 const PartitionChange& change) const;

    // These are in model_faults.cpp.
    void see_start(NodeId node);
    void see_end(NodeId node, const trace::kinds::NodeCrashed* crash);
    void see_failed_sync(NodeId node, const std::string& path);
    void see_wounds(NodeId node);
    void see_new_disk(NodeId node, FaultOperation operation);
    void see_clone(NodeId copy);
    void damage_all(NodeId machine, LossReason reason);

    // These are in model_gate.cpp.
    void make_wild(LossReason reason);
    void review(TrackedPartition& partition);
    void review_until_whole(const TopicPartition& name);
    void mend(const TrackedPartition& partition, TrackedReplica& replica);
    void harm_voter(NodeId node, LossReason reason);
    void review_quorum(NodeId node);
    const std::vector<NodeId>* voters_with(NodeId node) const;
    bool is_quorum_exposed(const std::vector<NodeId>& voters, NodeId victim) const;

    ScenarioCluster& cluster_;
    History& history_;
    Promises& promises_;
    bool reads_records_;
    metadata::ImagePtr image_;
    std::map<TopicPartition, TrackedPartition> partitions_;
    std::map<NodeId, Machine> machines_;
    std::vector<NodeId> controllers_;  // the voters, as the latest leader knows them
    std::vector<NodeId> ensemble_;
    std::map<NodeId, LossReason> harmed_voters_;
    ClockErrors clocks_;
    std::int64_t partition_count_ = 0;                 // including the deleted ones
    std::int64_t producer_expiration_ms_ = INT64_MAX;  // the lowest of all brokers and all times
};

}  // namespace glasslog::sim
