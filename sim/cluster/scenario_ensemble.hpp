#pragma once

// ScenarioEnsemble: the ZooKeeper servers of a scenario, and the programs of their clients.

#include "core/metadata/image/image.hpp"
#include "core/zookeeper/server/server.hpp"
#include "sim/history/ensemble_history.hpp"
#include "sim/language/scenario.hpp"
#include "sim/language/server_properties.hpp"
#include "sim/mistakes/planted_rules.hpp"
#include "sim/workloads/load_program.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>

namespace glasslog::sim {

// The folder of the log on the disk of each server.
inline const std::string ensemble_log_folder = "data/glasslog/__cluster_metadata-0";

// Each is called while the code of the node is running. They must be set before a node starts.
struct EnsembleObservers {
    std::function<runtime::Transport&(runtime::Transport&)> wrap_transport;  // per client
    std::function<void(
        NodeId, const zookeeper::Command&, const zookeeper::Stamp&, const zookeeper::Tree&)>
        on_applied;
    std::function<void(const std::string& znode, zookeeper::Zxid at)> on_granted;  // a lock
};

class ScenarioEnsemble {
public:
    // Called when a server ends by itself. A real process would exit then.
    using Ended = UniqueFunction<void(bool has_started, const IoError& error)>;

    // The world need not exist yet.
    ScenarioEnsemble(const Scenario& scenario, World& world, EnsembleHistory& history);

    void observe(EnsembleObservers observers) { observers_ = std::move(observers); }

    // The runtime for a client of the ensemble.
    runtime::Runtime observed(const runtime::Runtime& runtime) const;

    std::unique_ptr<Program> server_program(const std::string& name,
                                            const runtime::Runtime& runtime,
                                            const PlantedRules& planted,
                                            raft::StepObserver on_quorum_step,
                                            Ended ended);

    // Creates the program of a SessionLoad or a ResourceLoad.
    std::unique_ptr<LoadProgram> load_program(const LoadSpec& load,
                                              const runtime::Runtime& runtime,
                                              const PlantedRules& rules);

    // The client of the step must be running.
    void perform(const ZnodeStep& step);

    bool has_server(NodeId node) const { return servers_.contains(node); }

    const std::set<NodeId>& servers() const { return servers_; }

    // nullptr when the node is not a running server.
    const zookeeper::Server* server(NodeId node);

    // Returns the server with the highest epoch among those that serve clients as the leader.
    std::optional<NodeId> leader();

    // The first other running server, while there is a leader.
    std::optional<NodeId> follower();

    // The brokers, topics and partition states in the newest tree that a running server has had at
    // any call. It is what a controller would read.
    metadata::ImagePtr stored_image();

private:
    const Scenario& scenario_;
    World& world_;
    EnsembleHistory& history_;
    std::set<NodeId> servers_;
    EnsembleObservers observers_;
    zookeeper::Zxid image_zxid_;
    metadata::ImagePtr image_;
};

}  // namespace glasslog::sim
