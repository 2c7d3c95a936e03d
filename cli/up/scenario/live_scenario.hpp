#pragma once

// The part of a scenario that `glasslog up --scenario` can play on real processes: its cluster, its
// topics, and its steps in the order of time. See docs/how-to/test-your-application.md.

#include "cli/up/plan.hpp"
#include "sim/language/scenario.hpp"

#include <map>

namespace glasslog::cli {

struct LiveScenario {
    sim::Scenario scenario;
    std::multimap<Duration, sim::Step> steps;  // faults, `heal`, `let` and `say`
};

// Random faults become those that the simulator injects with the scenario's seed. Fails for what
// only the simulator can do, such as a `when` block or a fault of a disk.
Expected<LiveScenario, InputError> live_scenario(sim::Scenario scenario, const std::string& where);

// Sets the numbers of nodes.
void add_nodes(const sim::Scenario& scenario, PlanWish& wish);

// Returns the faults that real processes can have: "crash, bounce, … or reset".
std::string live_fault_words();

}  // namespace glasslog::cli
