#pragma once

// QuorumChecks: checks a simulated metadata quorum against the theorems in sim/properties. It reads
// the trace, and the image of each running node whenever its RaftChecks look at the node.

#include "core/trace/kinds.hpp"
#include "sim/checkers/raft_checks.hpp"
#include "sim/cluster/scenario_cluster.hpp"
#include "sim/history/history.hpp"
#include "sim/properties/metadata/broker_epochs.hpp"
#include "sim/properties/metadata/controller_exclusion.hpp"
#include "sim/properties/metadata/metadata_log_matching.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::sim {

// The names of all checks, without "quorum-sound", which stands for all of them.
const std::vector<std::string>& quorum_promises();

class QuorumChecks {
public:
    using Broken = UniqueFunction<void(const std::string& promise, const std::string& text)>;

    // history: of the clients that create topics.
    QuorumChecks(ScenarioCluster& cluster, History& history, Broken broken);

    // Cheap; may be called from observers.
    void see(NodeId node, const trace::AnyKind& kind);

    // True when all controllers run and follow one leader.
    bool has_common_leader() { return raft_.has_common_leader(); }

    // Called at the end, when all nodes are idle.
    void conclude();

private:
    struct Member {
        LeaderEpoch epoch{0};
        bool leads = false;
    };

    struct Digested {
        metadata::Image image;
        std::uint64_t digest = 0;
    };

    void note(const std::string& promise, const std::optional<std::string>& text);
    void see_batch(NodeId node, const trace::kinds::BatchAppended& batch);
    void count_lost_topics();
    void look_at_image(NodeId node, const metadata::Image& image);

    ScenarioCluster& cluster_;
    History& history_;
    Broken broken_;
    RaftChecks raft_;
    std::map<NodeId, Member> members_;
    std::map<NodeId, Digested> digests_;  // of the last image of each node
    Offset committed_end_{0};             // the highest that a leader has reported
    MetadataLogMatching images_;
    BrokerEpochs broker_epochs_;
    ControllerExclusion exclusion_;
};

}  // namespace glasslog::sim
