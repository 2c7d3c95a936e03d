#pragma once

// Testbed: what an extension (extension.hpp) can observe and do in one run. It exists until the
// end of the run, so callbacks may refer to it.

#include "core/client/cluster.hpp"
#include "sim/checkers/checker.hpp"
#include "sim/history/history.hpp"
#include "sim/language/scenario.hpp"
#include "sim/world/world.hpp"

#include <map>
#include <memory>

namespace glasslog::broker {
struct BrokerRules;
}

namespace glasslog::sim {

class Checkers;
class Expectations;
class ScenarioCluster;

class Testbed {
public:
    // Called at each start of the client's process.
    using ClientFactory = std::function<std::unique_ptr<Program>(const runtime::Runtime&,
                                                                 const client::ClusterConfig&)>;

    struct Context {
        const Scenario& scenario;
        History& history;
        ScenarioCluster& cluster;
        Expectations& expectations;
        Checkers& checkers;
        bool is_traced = false;
    };

    Testbed(Context context, Use use) : context_(context), use_(std::move(use)) {}

    // --- the run

    World& world();

    const Scenario& scenario() const { return context_.scenario; }

    // What the loads of the scenario have done. It has the final logs when checkers conclude.
    const History& history() const { return context_.history; }

    // The words that follow the name in the `use` line.
    const std::vector<std::string>& words() const { return use_.words; }

    // True if the run writes a trace. That may change what an extension prints, but nothing else.
    bool is_traced() const { return context_.is_traced; }

    // Creates an object that is destroyed after the world.
    template <typename T, typename... Arguments>
    T& keep(Arguments&&... arguments) {
        const auto kept = std::make_shared<T>(std::forward<Arguments>(arguments)...);
        kept_.push_back(kept);
        return *kept;
    }

    // --- properties

    // Creates a Checker that watches this run like those of the simulator, and calls violate().
    template <typename T, typename... Arguments>
    T& add_checker(Arguments&&... arguments) {
        T& checker = keep<T>(std::forward<Arguments>(arguments)...);
        watch(checker);
        return checker;
    }

    // Calls `see(node, fields)` for each event of a kind of core/trace/kinds. It runs in the middle
    // of the node's code, and may change the world only through World::at.
    template <typename Kind>
    void on(std::function<void(NodeId, const Kind&)> see) {
        world().observe([see = std::move(see)](const trace::Event& event) {
            if (const auto fields = trace::decode<Kind>(event)) see(event.node, *fields);
        });
    }

    // Adds a Checker whose conclude() calls `check`.
    void at_verdict(std::function<void()> check);

    // Fails the run, in the name of the extension. Only the first call counts.
    void violate(const std::string& text, const Affected& affected = {});

    // Declares a mark, like a `sometimes` line. Set the result when the run has reached it.
    bool& add_mark(const std::string& text) { return marks_[text]; }

    // Fails the run because the `use` line is invalid. expected: "a node and a time".
    void reject(const std::string& expected);

    // --- faults and workloads

    // Called at `end at`: a fault must end then, and a workload must stop.
    void at_end(std::function<void()> stop) { stops_.push_back(std::move(stop)); }

    // Adds a node and starts it. The brokers need a moment to start, and to create the topics.
    // Returns no_node, and rejects the line, if a node has this name.
    NodeId add_client(const std::string& name, ClientFactory factory);

    // Lets `adjust` change the rules of each process of a broker or controller.
    void before_server_start(std::function<void(broker::BrokerRules&)> adjust);

    // --- for the Run

    const std::map<std::string, bool>& marks() const { return marks_; }

    void attach();
    void end();

private:
    void watch(Checker& checker);

    Context context_;
    Use use_;
    std::map<std::string, bool> marks_;
    std::vector<std::shared_ptr<void>> kept_;
    std::vector<std::function<void()>> stops_;
};

}  // namespace glasslog::sim
