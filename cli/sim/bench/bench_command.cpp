// glasslog sim bench: measures the speed of the simulator.

#include "cli/common/commands.hpp"
#include "cli/common/json.hpp"
#include "cli/sim/bench/benchmarks.hpp"

#include <fmt/format.h>

#include <memory>

namespace glasslog::cli {
namespace {

struct BenchFlags {
    std::string only;
    int seconds = 2;
    bool is_json = false;
};

// Returns false if it has missed its goal.
bool run_benchmark(const Benchmark& benchmark, const BenchFlags& flags) {
    const auto value = benchmark.measure(Duration::seconds(flags.seconds));
    const auto& goal = benchmark.goal;
    const bool is_limit = benchmark.aim == Aim::at_most;
    const bool is_met = value && (!goal || (is_limit ? *value <= *goal : *value >= *goal));
    if (flags.is_json) {
        fmt::print("{}\n",
                   to_line({{"name", benchmark.name},
                            {"value", value ? Json(*value) : Json()},
                            {"unit", benchmark.unit},
                            {"goal", goal ? Json(*goal) : Json()},
                            {"goal_is_limit", is_limit},
                            {"met", goal ? Json(is_met) : Json()}}));
    } else {
        fmt::print("{:<20} {:>12} {:<19} {}{}\n",
                   benchmark.name,
                   value ? std::to_string(*value) : "failed",
                   benchmark.unit,
                   goal ? fmt::format("goal {} {}", is_limit ? "<=" : ">=", *goal) : "",
                   is_met ? "" : ", missed");
    }
    std::fflush(stdout);
    return is_met;
}

ExitCode run_bench(const BenchFlags& flags) {
    bool is_known = flags.only.empty();
    bool is_met = true;
    for (const Benchmark& benchmark : benchmarks()) {
        if (!flags.only.empty() && flags.only != benchmark.name) continue;
        is_known = true;
        is_met &= run_benchmark(benchmark, flags);
    }
    if (!is_known) {
        fmt::print(stderr, "glasslog sim bench: --only: unknown benchmark '{}'\n", flags.only);
        return ExitCode::unusable;
    }
    return is_met ? ExitCode::done : ExitCode::failed;
}

}  // namespace

void add_bench_command(CLI::App& sim, Action& action) {
    CLI::App* command = sim.add_subcommand("bench", "Measure the speed of the simulator");
    auto flags = std::make_shared<BenchFlags>();
    command->add_option("--only NAME",
                        flags->only,
                        "Run one benchmark, by the name in the first column");
    command
        ->add_option("--seconds S",
                     flags->seconds,
                     "CPU time of each benchmark of speed (default: 2)")
        ->check(CLI::Range(1, 600));
    command->add_flag("--json", flags->is_json, "Print a JSON object for each benchmark");
    command->footer(
        "Example: glasslog sim bench --json --only direct-election\n"
        "All of them take about two minutes. Exit codes: 0 all goals are met, 1 one is missed.");
    command->callback([flags, &action] { action = [flags] { return run_bench(*flags); }; });
}

}  // namespace glasslog::cli
