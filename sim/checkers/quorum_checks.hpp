#pragma once

// QuorumChecks: checks a simulated metadata quorum against the properties in sim/properties. It
// reads the trace, and the image of each running node whenever its RaftChecks look at the node.

#include "core/trace/kinds.hpp"
#include "sim/checkers/checker.hpp"
#include "sim/checkers/raft_checks.hpp"
#include "sim/cluster/scenario_cluster.hpp"
#include "sim/history/history.hpp"
#include "sim/properties/controller.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::sim {

class QuorumChecks final : public Checker {
public:
    // `history` has the topics that clients have created, and receives those that are lost.
    QuorumChecks(ScenarioCluster& cluster, History& history, Reporter report);

    void see(NodeId node, const trace::AnyKind& kind) override;

    // True when all controllers run and follow one leader.
    bool has_common_leader() { return raft_.has_common_leader(); }

    void conclude() override;

private:
    struct Member {
        LeaderEpoch epoch{0};
        bool leads = false;
    };

    struct Digested {
        metadata::Image image;
        std::uint64_t digest = 0;
    };

    void see_batch(NodeId node, const trace::kinds::BatchAppended& batch);
    void count_lost_topics();
    void look_at_image(NodeId node, const metadata::Image& image);

    ScenarioCluster& cluster_;
    History& history_;
    Reporter report_;
    RaftChecks raft_;
    std::map<NodeId, Member> members_;
    std::map<NodeId, Digested> digests_;  // the last image of each node
    Offset committed_end_{0};             // the highest offset that a leader has committed
    MetadataLogMatching images_;
    BrokerEpochs broker_epochs_;
    ControllerExclusion exclusion_;
};

}  // namespace glasslog::sim
