#pragma once

// ScenarioPlayer: creates the topics of a scenario in a running `glasslog up`, and then plays its
// steps. Roles such as leader(orders-0) are those of the real cluster at the time of the step.

#include "cli/common/json.hpp"
#include "cli/up/scenario/direct_transport.hpp"
#include "cli/up/scenario/live_scenario.hpp"
#include "core/client/admin/admin.hpp"

namespace glasslog::cli {

// What a player does to the process of a node.
enum class ProcessAct : std::uint8_t { kill, stop, start, pause, resume };

class ScenarioPlayer {
public:
    struct Hooks {
        std::function<void(NodeId, ProcessAct)> act;
        std::function<NodeId()> controller;  // no_node without one
        std::function<void(const std::string& text, const Json& event)> report;
        std::function<void(const std::string& text)> fail;
        std::function<void(NodeId from, NodeId to, LinkState)> on_link;  // between two nodes
    };

    // The plan must outlive this object.
    ScenarioPlayer(const runtime::Runtime& runtime,
                   const ClusterPlan& plan,
                   LiveScenario live,
                   Hooks hooks);

    // For `glasslog broker`: the scenario's settings, and the listeners behind the proxy.
    std::vector<std::string> arguments_of(const NodePlan& node) const;

    LinkProxy& proxy() { return proxy_; }

    // Called when the cluster is ready. The time of the scenario begins when the topics exist.
    void begin() { create_topic(0); }

    // Plays no further step, and heals the links.
    void cancel();

private:
    using Nodes = std::vector<NodeId>;

    struct Fault {
        sim::FaultStep step;
        Nodes first;
        Nodes second;
        runtime::Timer ending;

        bool is_pause() const { return step.kind->real == sim::RealFault::pause; }
    };

    // Asks one broker for metadata.
    struct Poller {
        std::unique_ptr<rpc::Client> connection;
        runtime::Timer timer;
    };

    void create_topic(std::size_t index);
    void refresh(const NodePlan& broker);
    bool is_down(NodeId node) const;
    void play_due();
    void play(const sim::Step& step);
    void inject(const sim::FaultStep& step);
    void heal(std::uint64_t id);
    void end();
    void update_links();
    LinkState state_of(NodeId from, NodeId to) const;
    Nodes nodes_of(const std::string& name) const;
    Nodes replicas_of(const std::string& role) const;
    std::string name_of(NodeId node) const;
    std::string text_of(const Fault& fault) const;
    void report(const char* event, const std::string& text);

    runtime::Runtime runtime_;
    const ClusterPlan& plan_;
    LiveScenario live_;
    Hooks hooks_;
    LinkProxy proxy_;
    DirectTransport direct_;
    client::Admin admin_;
    std::map<NodeId, Poller> pollers_;
    client::ClusterView view_;
    std::map<std::string, Nodes> bound_;     // by `let`
    std::map<std::uint64_t, Fault> faults_;  // those that are still active
    std::map<std::pair<NodeId, NodeId>, LinkState> reported_;
    std::uint64_t fault_count_ = 0;
    std::int32_t retry_count_ = 0;
    Instant begun_at_;
    runtime::Timer step_timer_;
    runtime::Gate gate_;
};

}  // namespace glasslog::cli
