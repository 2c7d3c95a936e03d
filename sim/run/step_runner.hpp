#pragma once

// StepRunner: executes the blocks of a scenario, each at its time or when its condition is true.

#include "sim/checkers/conditions/condition_evaluator.hpp"
#include "sim/checkers/expectations.hpp"
#include "sim/checkers/promises/promise_model.hpp"
#include "sim/cluster/scenario_cluster.hpp"
#include "sim/language/scenario.hpp"
#include "sim/run/chaos.hpp"
#include "sim/run/narrator.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>

namespace glasslog::sim {

class StepRunner {
public:
    StepRunner(const Scenario& scenario,
               ScenarioCluster& cluster,
               ConditionEvaluator& conditions,
               Expectations& expectations);

    // Waits for the first block, and plans the random faults.
    void begin();

    // True for a random fault. It does not need to have an effect in every run.
    bool is_by_chance(FaultId id) const { return by_chance_.contains(id); }

    const ChaosCounts& chaos_counts() const { return chaos_.counts(); }

    // Called when a value has changed that a `when` may wait for. Cheap; may be called from
    // observers.
    void poke();

    // Runs a step of a branch or of `sim trace serve` now; called within an event of the world. If
    // the step is not possible, a log line reports that. Once a command has run, the steps of the
    // scenario are skipped in the same way.
    void command(const Step& step);

    // Emits the warning that a step is skipped.
    void skip(const Step& step, const std::string& reason);

    // The reason why a command is not possible now: the fault or node is unknown, or the process is
    // already in this state. Without commands, a step of the scenario itself is executed anyway,
    // and reported as a problem.
    std::optional<std::string> refusal_of(const Step& step);

    // The number of blocks that have run, or that were given up.
    std::size_t blocks_done() const { return next_; }

    // Reports blocks that never ran as problems.
    void end();

    void on_say(Narrator::Listener listener) { narrator_.on_line(std::move(listener)); }

    // The listener is called when the steps of a block have run.
    void on_block(UniqueFunction<void()> listener) { on_block_ = std::move(listener); }

    void on_random_fault(UniqueFunction<void(const TimedFault&)> listener) {
        on_random_fault_ = std::move(listener);
    }

    // The model is the gate of the random faults. It must outlive the run.
    void limit_chaos(const PromiseModel& gate) { gate_ = &gate; }

    // Injects the faults of the `chaos frozen` lines that the cluster can bear, and returns their
    // nodes. The faults last until the world heals them.
    std::set<NodeId> freeze();

    // Called with every event of the trace.
    void see(const trace::Event& event) { chaos_.see(event); }

    // The node that a name in a step refers to now; no_node for "others".
    std::optional<NodeId> node_of(const std::string& name);

    // Returns the values of lets ("L", "{L}") and of nodes ("b1"; "controller", while there is an
    // active one).
    const std::map<std::string, std::int64_t>& bound();

private:
    // A fault that can be ended. Its id is one of the world, one of ScenarioSecurity, or 0.
    struct Injected {
        const FaultKind* kind = nullptr;
        NodeId node;  // the first one; no_node for a fault of the store
        FaultId id{0};
        std::optional<AclStep> acl = {};  // what `change-acl` has chosen
    };

    void arm(std::size_t block);
    void fire(std::size_t block);
    void evaluate();
    void give_up(std::size_t block);
    void report_unmet(const When& when, const std::string& limit);
    void perform(const Step& step);
    void report_refusal(const Step& step, const std::string& reason);
    void change(const Step& step, const char* name, const std::string& target);
    std::optional<std::string> change_refusal(const Step& step);
    std::optional<std::string> seek_refusal(const SeekStep& step);
    void define(const LetStep& step);
    void reassign(const ReassignStep& step);
    void administer(AdminStep step);
    void request(const ZnodeStep& step);
    void inject(const FaultStep& step);
    bool inject_for_each(const FaultStep& step);
    Injected carry_out(const FaultStep& step, const std::vector<NodeId>& nodes);
    void operate(const FaultStep& step, NodeId server);
    void report_problem(const FaultStep& step, const std::string& what);
    void lasts(const Injected& injected, const FaultStep& step);
    void end_fault(const Injected& fault);
    void start_again(FaultId after, NodeId node);
    std::optional<Skip> happen(FaultStep step);
    bool passes_gate(const FaultStep& step, NodeId node) const;
    std::optional<Skip> admit_by_chance(const FaultKind& kind, NodeId node);
    void resume(NodeId node);
    std::optional<std::string> refusal_of(const FaultStep& step);
    std::optional<std::string> operation_refusal(const FaultKind& kind, NodeId node);
    std::vector<NodeId> nodes_of(const std::string& name);
    std::optional<std::string> unmet_need(NodeNeed need, NodeId node);
    FaultStep aimed(const FaultStep& step, NodeId node);
    Fault fault_of(const FaultStep& step, const std::vector<NodeId>& nodes) const;

    const Scenario& scenario_;
    ScenarioCluster& cluster_;
    ConditionEvaluator& conditions_;
    Expectations& expectations_;
    std::size_t next_ = 0;  // the block that runs next
    bool is_waiting_ = false;
    bool is_poke_planned_ = false;
    bool has_commands_ = false;
    bool has_ended_ = false;
    std::map<std::string, std::int64_t> bound_;
    std::map<std::string, std::vector<Injected>> labels_;
    std::set<FaultId> by_chance_;
    UniqueFunction<void(const TimedFault&)> on_random_fault_;
    UniqueFunction<void()> on_block_;
    const PromiseModel* gate_ = nullptr;
    ChaosPlay chaos_;
    Narrator narrator_;
};

}  // namespace glasslog::sim
