#pragma once

// A client that changes the replicas of a topic during a run.

#include "core/client/admin/replicas.hpp"
#include "sim/workloads/workload.hpp"

#include <vector>

namespace glasslog::sim {

// Moves a random partition to other brokers, cancels that, or elects the preferred leader, one
// change after the other. It does not wait until a reassignment is complete.
class ReassignProgram final : public LoadProgram {
public:
    ReassignProgram(const runtime::Runtime& runtime,
                    const client::ClusterConfig& cluster,
                    std::vector<NodeId> brokers,
                    const TopicSpec& topic,
                    const LoadSpec& load,
                    History& history);

    void start() override { later(); }

    void finish() override { is_finished_ = true; }

    bool is_idle() const override { return !is_asking_; }

private:
    // A random number below `limit`.
    std::size_t draw(std::size_t limit);
    std::vector<NodeId> draw_replicas();
    void later();
    void change();
    void end(const Expected<client::PartitionResults, client::ClientError>& results);

    runtime::Runtime runtime_;
    std::vector<NodeId> brokers_;
    TopicSpec topic_;
    LoadSpec load_;
    History& history_;
    client::ReplicaAdmin admin_;
    bool is_asking_ = false;
    bool is_finished_ = false;
    runtime::Timer timer_;
    runtime::Gate gate_;
};

}  // namespace glasslog::sim
