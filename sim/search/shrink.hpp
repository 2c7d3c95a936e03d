#pragma once

// Shrinks a failing scenario: writes its random faults down, and then removes and simplifies
// whatever it can while the same failure remains.

#include "sim/search/failure.hpp"

#include <functional>

namespace glasslog::sim {

// One run of a candidate.
struct Trial {
    std::optional<Failure> failure;
    std::size_t other_problem_count = 0;
    std::string faults;  // a `chaos at` line for each random fault that was injected
};

// Runs the scenario with its own seed. `on_fault` gets each line of Trial::faults before that fault
// is injected, because the fault may end the process.
Trial run_trial(const Scenario& scenario, const std::function<void(const std::string&)>& on_fault);

struct ShrinkOptions {
    // Another process can run the candidates, so that a failed assertion can be shrunk, too.
    std::function<Trial(const Scenario&)> run = [](const Scenario& scenario) {
        return run_trial(scenario, {});
    };

    // This is called before each run, with the smallest scenario so far. It returns false to stop.
    std::function<bool(const Scenario&, std::int64_t run_count)> may_continue;

    // If this is set, a candidate for which it is false is not tried. A heartbeat that is longer
    // than its session, for example, would fail in the same way for a reason that is no bug.
    std::function<bool(const Scenario&)> is_sensible = {};
};

struct Shrunk {
    Scenario scenario;
    Failure failure;
    std::int64_t run_count = 0;
    std::size_t fault_count_before = 0;

    // If this is true, the failure does not happen with this seed when any single fault, step or
    // load is removed. It is false if may_continue has stopped the search.
    bool is_minimal = false;

    // The failure is that of an `expect`, `when` or `check` line, so steps and loads have stayed.
    bool keeps_steps = false;

    // This includes the faults of any `chaos` lines that have stayed.
    std::size_t fault_count = 0;
};

// Empty if the scenario does not fail. If it holds, an expected violation counts as a failure. If
// the scenario has a mistake and holds without it, so does the result. Settings and the options of
// loads are removed only if the failure needs no line that demands something, such as `always`,
// because a weaker setting could make that demand unfair.
std::optional<Shrunk> shrink(Scenario scenario, const ShrinkOptions& options = {});

// Counts the faults in `chaos at` lines and in steps.
std::size_t fault_count(const Scenario& scenario);

}  // namespace glasslog::sim
