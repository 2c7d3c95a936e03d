#pragma once

// LivenessChecks: the cluster must work as far as the present faults allow. The Topology determines
// what is possible; a property is violated if the cluster has not achieved this after all its
// timeouts, and the topology has not changed meanwhile. Only then does a look count as a
// comparison.

#include "sim/checkers/checker.hpp"
#include "sim/checkers/conditions/condition_evaluator.hpp"
#include "sim/checkers/zookeeper/zookeeper_checks.hpp"
#include "sim/cluster/scenario_cluster.hpp"
#include "sim/world/network/topology.hpp"

#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

namespace glasslog::sim {

class LivenessChecks final : public Checker {
public:
    // Checks the cluster four times a second from now on. The scenario must have controllers, or
    // be in ZooKeeper mode. `zookeeper` is null without an ensemble.
    LivenessChecks(const Scenario& scenario,
                   ScenarioCluster& cluster,
                   const ConditionEvaluator& conditions,
                   ZooKeeperChecks* zookeeper,
                   Reporter report);

    void see_event(const trace::Event& event) override;

    // For the frozen phase, which keeps the topology for as long as this returns false. So a look
    // that finds no shortfall counts, however early it is.
    bool has_recovered();

private:
    // What is possible, but not achieved.
    struct Shortfall {
        const Property* property = nullptr;
        std::string text;
        std::string partition = {};

        friend bool operator<(const Shortfall& a, const Shortfall& b) {
            return std::tie(a.property->name, a.text) < std::tie(b.property->name, b.text);
        }
    };

    // The connection on which the controller of ZooKeeper mode has last sent a broker a command.
    struct CommandLink {
        std::int64_t connection = 0;
        std::optional<Instant> unanswered_since;
        bool is_lost_by_broker = false;
    };

    void check();
    void count(const Property& property, Duration patience);
    bool is_overdue(Duration lasted);
    Topology present_topology();
    std::vector<Shortfall> shortfalls();
    std::vector<Shortfall> shortfalls_with_ensemble();
    void add_stalls(std::vector<Shortfall>& found);
    std::vector<Shortfall> partition_shortfalls(NodeId controller,
                                                const metadata::Image& image,
                                                const metadata::Image& configs);
    bool may_await_replica(NodeId controller, const metadata::PartitionState& state) const;
    bool may_await_command(NodeId controller, const metadata::PartitionState& state) const;
    bool is_filled_by_hog(NodeId node);
    std::vector<NodeId> running_voters(const raft::VoterSet& voters);
    bool can_elect_controller();
    bool is_linked_to_majority(NodeId controller);

    const Scenario& scenario_;
    ScenarioCluster& cluster_;
    const ConditionEvaluator& conditions_;
    ZooKeeperChecks* zookeeper_;
    Reporter report_;
    broker::Config config_;  // the first broker's, at the start
    Duration patience_;      // the longest time that a recovery may take
    Topology topology_;
    std::size_t fault_count_ = 0;
    Instant changed_at_;  // when one of these two has changed
    bool is_awaited_ = false;
    std::map<Shortfall, Instant> since_;
    std::map<std::pair<NodeId, NodeId>, CommandLink> command_links_;  // by controller and broker
};

}  // namespace glasslog::sim
