// The program sim_bench measures the speed of the simulator.

#include "cli/common/commands.hpp"
#include "cli/common/json.hpp"
#include "tests/bench/simulator/benchmarks.hpp"

#include <fmt/format.h>

#include <string>

namespace glasslog::cli {
namespace {

struct BenchFlags {
    std::string only;
    int seconds = 2;
    bool is_json = false;
};

// Returns false if it could not run. A missed goal is only printed, because most depend on the
// machine.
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
    return value.has_value();
}

ExitCode run_bench(const BenchFlags& flags) {
    bool is_known = flags.only.empty();
    bool have_all_run = true;
    for (const Benchmark& benchmark : benchmarks()) {
        if (!flags.only.empty() && flags.only != benchmark.name) continue;
        is_known = true;
        have_all_run &= run_benchmark(benchmark, flags);
    }
    if (!is_known) {
        fmt::print(stderr, "sim_bench: --only: unknown benchmark '{}'\n", flags.only);
        return ExitCode::unusable;
    }
    return have_all_run ? ExitCode::done : ExitCode::failed;
}

}  // namespace
}  // namespace glasslog::cli

int main(int argc, char** argv) {
    namespace cli = glasslog::cli;
    cli::BenchFlags flags;
    glasslog::options::App app("Measure the speed of the simulator", "sim_bench");
    app.add_option("--only NAME", flags.only, "Run one benchmark, by the name in the first column");
    app.add_option("--seconds S", flags.seconds, "CPU time of each benchmark of speed (default: 2)")
        ->check(glasslog::options::Range(1, 600));
    app.add_flag("--json", flags.is_json, "Print a JSON object for each benchmark");
    app.footer(
        "Example: sim_bench --json --only direct-election\n"
        "All of them take about two minutes. Exit codes: 0 success, 1 one could not run.");
    const auto [is_parsed, exit_code] = app.parse(argc, argv);
    if (!is_parsed) return exit_code == 0 ? 0 : static_cast<int>(cli::ExitCode::unusable);
    return static_cast<int>(cli::run_bench(flags));
}
