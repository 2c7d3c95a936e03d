// glasslog sim shrink: makes a failing run a small scenario, with the story of its failure.

#include "cli/sim/course/course.hpp"
#include "cli/sim/explore/commands.hpp"
#include "cli/sim/explore/explorer.hpp"
#include "cli/sim/explore/shrinking.hpp"
#include "core/os/os_clock.hpp"

#include <fmt/format.h>

#include <memory>

namespace glasslog::cli {
namespace {

struct ShrinkFlags {
    std::string file;
    std::optional<std::uint64_t> seed;
    std::string strategy;
    std::string out = "-";
    int seconds = 300;
    bool is_json = false;
    sim::Extensions extensions;
};

void print_outcome(const ShrinkFlags& flags, const sim::Shrunk& shrunk, Duration elapsed) {
    const std::size_t count = shrunk.fault_count;
    const char* const minimal = shrunk.keeps_steps
                                    ? "its steps and loads stay, because it is an expectation"
                                    : "nothing more can be removed";
    fmt::print(stderr,
               "{}: {} of {} faults {} left after {} runs and {} s; {}\n",
               shrunk.failure.name,
               count,
               shrunk.fault_count_before,
               count == 1 ? "is" : "are",
               shrunk.run_count,
               elapsed.milliseconds() / 1'000,
               shrunk.is_minimal ? minimal : "the time is over, so give it more with --seconds");
    if (flags.out == "-") return;
    fmt::print(stderr,
               "repeat it with: {} sim run {} --trace run.trace\n",
               program_name(),
               flags.out);
}

ExitCode run_shrink(const ShrinkFlags& flags) {
    auto scenario = read_run(flags.file,
                             flags.strategy,
                             flags.seed,
                             flags.extensions,
                             GuestPolicy::unless_link);
    if (!scenario) return complain("sim shrink", scenario.error());
    const os::OsClock clock;
    const Instant begin = clock.now();
    const auto has_time = [&] { return clock.now() - begin < Duration::seconds(flags.seconds); };
    const std::optional<ShrunkFile> file = shrink_apart(*scenario, has_time);
    if (!file && !has_time())
        return complain("sim shrink", "--seconds: the time was over before the first run ended");
    if (!file) {
        fmt::print(
            stderr,
            "glasslog sim shrink: this run does not fail; find one with glasslog sim explore "
            "{}, and give its --strategy and --seed\n",
            flags.file);
        return ExitCode::failed;
    }
    const auto& [shrunk, story] = *file;
    const std::string text = file->text_for(flags.out);
    if (!flags.is_json || flags.out != "-") {
        const auto written = write_output(flags.out, text);
        if (!written) return complain("sim shrink", "--out: " + written.error().text());
    }
    if (flags.is_json) {
        fmt::print("{}\n",
                   to_line({{"failure", shrunk.failure.name},
                            {"faults_before", shrunk.fault_count_before},
                            {"faults", shrunk.fault_count},
                            {"is_minimal", shrunk.is_minimal},
                            {"runs", shrunk.run_count},
                            {"ms", (clock.now() - begin).milliseconds()},
                            {"story", story},
                            {"scenario", text}}));
        return ExitCode::done;
    }
    for (const std::string& line : flags.out == "-" ? std::vector<std::string>() : story)
        fmt::print("{}\n", line);
    std::fflush(stdout);
    print_outcome(flags, shrunk, clock.now() - begin);
    return ExitCode::done;
}

}  // namespace

void add_shrink_command(CLI::App& sim, Action& action, const sim::Extensions& extensions) {
    CLI::App* command =
        sim.add_subcommand("shrink", "Reduce a failing run to a small scenario, and explain it");
    auto flags = std::make_shared<ShrinkFlags>(ShrinkFlags{.extensions = extensions});
    command->add_option("scenario", flags->file, "Scenario file, or the name of a lesson")
        ->required();
    command->add_option("--seed N",
                        flags->seed,
                        "The failing seed (default: the one in the scenario)");
    add_strategy_option(*command, flags->strategy, "The strategy with which explore has found it");
    command->add_option("--out FILE",
                        flags->out,
                        "Write the scenario to FILE, not to standard output");
    command->add_option("--seconds S", flags->seconds, "Stop after this time (default: 300)")
        ->check(CLI::Range(1, 1'000'000));
    command->add_flag("--json", flags->is_json, "Print the result as JSON");
    command->footer(
        "Examples:\n"
        "  glasslog sim shrink my.scenario --seed 10\n"
        "  glasslog sim shrink my.scenario --strategy paired --seed 7 --out small.scenario\n"
        "Exit codes: 0 shrunk, 1 the run does not fail, 2 invalid input.");
    command->callback([flags, &action] { action = [flags] { return run_shrink(*flags); }; });
}

}  // namespace glasslog::cli
