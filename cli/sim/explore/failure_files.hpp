#pragma once

// Shrinks the first run of each kind of failure in a summary, and writes it as a scenario file.

#include "cli/sim/explore/search.hpp"

#include <functional>
#include <string>

namespace glasslog::cli {

struct ShrinkEffort {
    int seconds = 60;  // for each kind of failure; with 0, the file has the whole scenario
    int job_count = 2;
    int run_seconds = 600;
};

void add_shrink_seconds_option(CLI::App& command, int& seconds);

// Returns a path such as "DIRECTORY/the-assertion-at-log-cpp-12-seed-7.scenario".
std::string failure_path(const std::string& directory, const RunResult& run);

using ScenarioOfRun = std::function<Expected<sim::Scenario, InputError>(const RunResult&)>;

// Skips the failures that have a file in the summary, and notes the new files there. Says on
// standard error why a file cannot be written.
void write_failures(const std::string& directory,
                    const ScenarioOfRun& scenario_of,
                    const ShrinkEffort& effort,
                    HeldSignals& signals,
                    Summary& summary);

}  // namespace glasslog::cli
