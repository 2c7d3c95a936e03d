#pragma once

// PromiseModel: decides what Kafka promises in a run, from the settings and the faults so far, and
// writes it into the Promises of the History. It reports nothing, and sees each event before the
// checkers do. docs/explanation/promises.md explains the rules.
//
// A fault alone excuses nothing. It must have taken records from a replica, and that replica must
// then lead in a way that Kafka allows. So a loss beside a fault is still found.

#include "core/trace/kinds/partition.hpp"
#include "core/trace/kinds/security.hpp"
#include "sim/checkers/checker.hpp"
#include "sim/checkers/promises/clock_errors.hpp"
#include "sim/checkers/promises/guardians.hpp"
#include "sim/checkers/promises/majorities.hpp"
#include "sim/checkers/promises/tracked_partition.hpp"
#include "sim/checkers/promises/voter_memory.hpp"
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

    // True if both a file of the machine and its checked copy are damaged, so that it may not
    // start.
    bool is_rotten(NodeId machine) const;

    // True if nothing can give the machine back what this file has lost.
    bool is_last_copy(NodeId machine, const std::string& path) const;

    // Receives a violation for which its checker has no excuse. If it shows that a forgetful voter
    // has broken Raft, the metadata counts as lost from now on.
    void see_violation(const Property& property);

    // Says why Kafka allows such a violation at the present event; empty if it does not.
    std::optional<LossReason> excuse(const Property& property) const;

    // The time at which the metadata was lost, and with it nearly all promises.
    std::optional<Instant> end_of_promises() const { return end_of_promises_; }

    // True if such a fault on this broker could take a partition with several replicas beyond what
    // replication survives: that one guardian loses data while the others run on (KIP-966).
    bool is_endangered_by(NodeId broker, FaultHarm harm) const;

private:
    struct Machine {
        NodeId broker = no_node;       // its node.id
        metadata::StaticConfigs file;  // what the present process has read
        metadata::ImagePtr image;
        bool is_unclean = false;  // it has crashed since its last registration
        bool is_wiped = false;    // the controller still knows the directories of its former disk
        bool is_superseded = false;  // a later process on another machine has its node.id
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
    void update_outage(TrackedPartition& partition) const;

    // These are in model_damage.cpp.
    void see_wounds(NodeId node);
    void see_wound(NodeId node, const Wound& wound);
    void see_damage(NodeId node, const std::string& path);
    void see_repair(NodeId node, const std::string& path);
    void see_voter_repair(NodeId node, const trace::AnyKind& kind);

    // These are in model_faults.cpp.
    void see_start(NodeId node);
    void see_end(NodeId node, const trace::kinds::NodeCrashed* crash);
    void see_meddling(const trace::kinds::Meddled& change);
    void see_votes(NodeId node, const trace::AnyKind& kind);
    Majorities& majorities_of(NodeId node);
    void lose_metadata();
    void see_failed_sync(NodeId node, const std::string& path);
    void see_new_disk(NodeId node, FaultOperation operation);
    void see_clone(NodeId copy);
    void supersede(NodeId node);
    void damage_all(NodeId machine, LossReason reason);
    void see_quorum(NodeId node, const trace::AnyKind& kind);
    void check_majorities();
    Uuid directory_of(NodeId node) const;
    VoterMemory& quorum_of(NodeId node);

    ScenarioCluster& cluster_;
    History& history_;
    Promises& promises_;
    bool reads_records_;
    metadata::ImagePtr image_;
    std::map<TopicPartition, TrackedPartition> partitions_;
    std::map<NodeId, Machine> machines_;
    VoterMemory controllers_;
    VoterMemory ensemble_;
    Majorities controller_majorities_{controllers_};
    Majorities ensemble_majorities_{ensemble_};
    std::optional<Instant> end_of_promises_;
    ClockErrors clocks_;
    std::map<NodeId, std::set<FaultId>> open_wounds_;  // for each machine that has had one
    std::int64_t partition_count_ = 0;                 // including the deleted ones
    std::int64_t producer_expiration_ms_ = INT64_MAX;  // the lowest of all brokers and all times
};

}  // namespace glasslog::sim
