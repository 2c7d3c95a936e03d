// glasslog sim fuzz: runs generated scenarios, and shrinks each kind of failure to a file.

#include "cli/common/messages.hpp"
#include "cli/sim/explore/commands.hpp"
#include "cli/sim/explore/failure_files.hpp"

#include <fmt/format.h>

#include <memory>

namespace glasslog::cli {
namespace {

constexpr const char* default_failures_directory = "fuzz-failures";

struct FuzzFlags {
    SearchFlags search{.run_seconds = 30};
    FuzzOptions options;
    std::optional<std::uint64_t> printed_seed;
    int shrink_seconds = 60;
    bool must_be_complete = false;
};

ExitCode print_generated(sim::fuzz::Recipe recipe, std::uint64_t seed) {
    recipe.seed = seed;
    const auto scenario = sim::fuzz::generate(recipe);
    if (scenario) {
        fmt::print("{}", print(*scenario));
        return ExitCode::done;
    }
    fmt::print(stderr, "glasslog sim fuzz: the generator has a bug: {}\n", scenario.error().text());
    return ExitCode::internal;
}

ExitCode run_fuzz(const FuzzFlags& flags) {
    const auto exploration = exploration_of(flags.options, GuestPolicy::unless_link);
    if (!exploration) return complain("sim fuzz", exploration.error());
    if (flags.printed_seed) return print_generated(*exploration->recipe, *flags.printed_seed);
    Summary summary;
    HeldSignals signals;
    std::optional<ExitCode> stop =
        run_search("sim fuzz", flags.search, *exploration, signals, summary);
    if (stop == ExitCode::unusable) return *stop;
    const auto generate = [recipe = *exploration->recipe](const RunResult& run) mutable {
        recipe.seed = run.key.seed;
        return sim::fuzz::generate(recipe);
    };
    // Many parts would each shrink the same failure, so they leave that to `sim report`.
    const SearchFlags& search = flags.search;
    if (!stop && (search.part == SearchFlags().part || search.out.empty())) {
        write_failures(search.out.empty() ? default_failures_directory : search.out,
                       generate,
                       {flags.shrink_seconds, search.job_count, search.run_seconds},
                       signals,
                       summary);
    }
    if (signals.has_arrived()) stop = ExitCode::interrupted;
    ExitCode code = print_summary(summary, search.summary);
    if (code == ExitCode::done && flags.must_be_complete && !summary.is_complete())
        code = ExitCode::false_green;
    return stop.value_or(code);
}

}  // namespace

void add_fuzz_command(CLI::App& sim, Action& action) {
    CLI::App* command =
        sim.add_subcommand("fuzz", "Search for failures in scenarios that each seed invents");
    auto flags = std::make_shared<FuzzFlags>();
    add_search_options(*command,
                       flags->search,
                       "Seeds, one for each scenario (default: 1000; no limit with --minutes)");
    command->add_option("--focus SUBJECT",
                        flags->options.focus,
                        "Give every scenario this feature");
    command->add_option("--mistake NAME",
                        flags->options.mistake,
                        "Plant this mistake, to see whether the search finds it");
    command->add_option("--guests FILE",
                        flags->options.guests,
                        "Add the guests and topics of this scenario to every run");
    command->add_option("--print SEED", flags->printed_seed, "Only print the scenario of this seed")
        ->check(CLI::Range(1, INT64_MAX));
    add_shrink_seconds_option(*command, flags->shrink_seconds);
    // Guests rule out the feature `security`, and a focus can rule out KRaft or ZooKeeper.
    command
        ->add_flag("--complete",
                   flags->must_be_complete,
                   "Exit with 4 if a pair, fault, event, rare path or property was not reached")
        ->excludes("--guests")
        ->excludes("--focus");
    command->footer(
        "Each kind of failure is shrunk to a scenario file in --out, or else in fuzz-failures.\n"
        "With --part and --out, glasslog sim report does that.\n\n"
        "Examples:\n"
        "  glasslog sim fuzz --minutes 5\n"
        "  glasslog sim fuzz --focus transactions --seeds 500\n"
        "  glasslog sim fuzz --seeds 100000 --part 2/5 --out results\n"
        "  glasslog sim fuzz --print 7 >seven.scenario\n"
        "Exit codes: 0 no failure, 1 a failure, 2 invalid input, 4 no run, or see --complete,\n"
        "5 a guest cannot be simulated, 130 interrupted.\n\nSubjects:" +
        word_list("", sim::fuzz::feature_names()));
    command->callback([flags, &action] { action = [flags] { return run_fuzz(*flags); }; });
}

}  // namespace glasslog::cli
