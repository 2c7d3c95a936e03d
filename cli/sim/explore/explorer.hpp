#pragma once

// Explorer: runs the seeds of some scenarios with a strategy, or generated scenarios, in forked
// processes.

#include "cli/sim/explore/results.hpp"
#include "cli/sim/guests/admission.hpp"
#include "cli/sim/workers.hpp"
#include "sim/fuzz/generator.hpp"
#include "sim/search/strategy.hpp"

namespace glasslog::cli {

struct NamedScenario {
    std::string path;
    sim::Scenario scenario;
};

struct Exploration {
    std::vector<NamedScenario> scenarios;
    sim::Strategy strategy = sim::Strategy::portfolio;
    std::optional<sim::fuzz::Recipe> recipe;  // in place of these two: each seed draws a scenario
    Request request;                  // what the user has written; the explorer adds the rest
    bool is_limited_by_time = false;  // and not by `seed_count`
    std::uint64_t first_seed = 1;
    std::uint64_t seed_count = 1'000;  // for each scenario
    Part part;
    int job_count = 2;
    Duration cpu_time_max;  // a run that computes for longer has failed; zero: no limit

    std::function<void(const RunResult&)> on_result;  // optional; after the summary has it
    std::function<bool()> may_continue;               // optional; several times a second
};

// Returns a search of generated scenarios, with the default seeds.
Expected<Exploration, InputError> exploration_of(const FuzzOptions& options, GuestPolicy policy);

// Identifies the text of a scenario in results.
std::string scenario_hash(const sim::Scenario& scenario);

// Returns the RunKey::scenario_hash of each scenario, or that of the recipe.
std::vector<std::string> scenario_hashes(const Exploration& exploration);

// Returns the failure of a run that has ended its process.
sim::Failure failure_of(const JobResult& ended);

// Adds the runs that the summary lacks, in the order of the seeds, with the scenarios in turn.
Expected<void, IoError> explore(const Exploration& exploration, Summary& summary);

// A run of a scenario with its own seed in this process, and its events. If there are too many for
// a timeline, only the first ones are kept.
struct RecordedRun {
    sim::RunReport report;
    std::vector<trace::Event> events;
    // The random faults whose effects the world does not count, by name. Each is one effect.
    Counts random_operations;
};

RecordedRun record_run(const sim::Scenario& scenario);

}  // namespace glasslog::cli
