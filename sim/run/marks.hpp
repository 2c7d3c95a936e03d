#pragma once

// Marks: watches a run for what its `sometimes`, `eventually` and `measure` lines wait for, and for
// the events after `unless`.

#include "sim/checkers/replica_checks.hpp"
#include "sim/language/event_words.hpp"
#include "sim/run/run.hpp"
#include "sim/run/step_runner.hpp"

namespace glasslog::sim {

// True if the scenario has such lines.
bool has_marks(const Scenario& scenario);

class Marks {
public:
    // The parts of the run; they outlive this object. replicas: null with a single broker.
    struct Context {
        const Scenario& scenario;
        ScenarioCluster& cluster;
        const ConditionEvaluator& conditions;
        StepRunner& steps;
        Expectations& expectations;
        const ReplicaChecks* replicas;
    };

    explicit Marks(Context context);

    // Called with every event of the trace.
    void see(const trace::Event& event);

    // Called when a value has changed that a condition may use.
    void poke();

    // The time from now until the last `eventually` line that is still open has failed; zero if
    // none is open.
    Duration time_left() const;

    // One for each `sometimes` line.
    const std::vector<Mark>& marks() const { return marks_; }

    // One for each `measure` line.
    const std::vector<Measurement>& measurements() const { return measurements_; }

private:
    void evaluate();
    void measure();
    void note(std::string_view event, NodeId node);
    bool has_unclean_leader();
    bool is_reached(const Eventually& goal);
    void give_up(std::size_t goal);

    Context context_;
    std::vector<const EventWord*> watched_;
    bool awaits_unclean_election_ = false;
    std::vector<Mark> marks_;
    std::vector<Measurement> measurements_;
    std::vector<bool> is_open_;  // for each `eventually` line
    bool is_poke_planned_ = false;
};

}  // namespace glasslog::sim
