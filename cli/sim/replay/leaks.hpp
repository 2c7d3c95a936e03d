#pragma once

// The detectors of `glasslog sim run --check-determinism`. Each runs a scenario in circumstances
// that must not matter, and compares its events with those of a plain run.
// docs/explanation/simulation.md describes them.

#include "cli/common/exit_code.hpp"
#include "sim/language/scenario.hpp"

#include <string>
#include <vector>

namespace glasslog::cli {

// Runs the scenario with its own seed, only in other processes, and prints a line for each
// detector. `other_builds` are programs with equal extensions. Guests depend on their surroundings,
// so a scenario with guests is only repeated. Returns `nondeterminism` for a leak, and
// `false_green` if a detector could not run.
ExitCode report_leaks(const sim::Scenario& scenario,
                      const std::vector<std::string>& other_builds,
                      bool is_json);

}  // namespace glasslog::cli
