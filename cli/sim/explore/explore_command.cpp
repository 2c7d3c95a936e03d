// glasslog sim explore: searches for failing runs.

#include "cli/sim/explore/commands.hpp"
#include "cli/sim/explore/search.hpp"
#include "cli/sim/scenario_file.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <memory>

namespace glasslog::cli {
namespace {

struct ExploreFlags {
    std::string path;
    std::string strategy = "portfolio";
    SearchFlags search;
    sim::Extensions extensions;
};

// Reads one file, or all scenarios with random faults in a directory and below it.
Expected<std::vector<NamedScenario>, InputError> read_explored(const std::string& path) {
    namespace fs = std::filesystem;
    std::error_code error;
    if (!fs::is_directory(path, error)) {
        auto scenario = TRY(read_scenario(path, GuestPolicy::unless_link));
        return std::vector{NamedScenario{path, std::move(scenario)}};
    }
    std::set<std::string> files;
    for (fs::recursive_directory_iterator at(path, error), end; at != end; at.increment(error)) {
        if (at->path().extension() == ".scenario") files.insert(at->path().string());
    }
    if (error) return Unexpected{InputError{path, error.message(), "a readable directory", {}}};
    std::vector<NamedScenario> scenarios;
    for (const std::string& file : files) {
        sim::Scenario scenario = TRY(read_scenario(file, GuestPolicy::unless_link));
        if (!scenario.chaos.empty()) scenarios.push_back({file, std::move(scenario)});
    }
    if (!scenarios.empty()) return scenarios;
    return Unexpected{InputError{path,
                                 "no scenario in this directory has random faults",
                                 "files *.scenario with a chaos line",
                                 "docs/explanation/simulation.md has an example"}};
}

Expected<Exploration, InputError> exploration_of(const ExploreFlags& flags) {
    Exploration exploration;
    exploration.scenarios = TRY(read_explored(flags.path));
    for (auto& [path, scenario] : exploration.scenarios)
        scenario = TRY(with_extensions(std::move(scenario), flags.extensions, path));
    exploration.strategy = *sim::find_strategy(flags.strategy);
    exploration.request.path = flags.path;
    if (exploration.strategy == sim::Strategy::exhaustive)
        exploration.seed_count = searched_seeds_max;
    const sim::Scenario& first = exploration.scenarios.front().scenario;
    if (first.chaos.empty() && first.uses.empty())
        fmt::print(stderr, "{} has no chaos line, so only its timing varies\n", flags.path);
    return exploration;
}

ExitCode run_explore(const ExploreFlags& flags) {
    auto exploration = exploration_of(flags);
    if (!exploration) return complain("sim explore", exploration.error());
    Summary summary;
    HeldSignals signals;
    const std::optional<ExitCode> stop =
        run_search("sim explore", flags.search, std::move(*exploration), signals, summary);
    if (stop == ExitCode::unusable) return *stop;
    const ExitCode code = print_summary(summary, flags.search.summary);
    return stop.value_or(code);
}

}  // namespace

void add_explore_command(CLI::App& sim, Action& action, const sim::Extensions& extensions) {
    CLI::App* command = sim.add_subcommand("explore", "Search for failing runs of scenarios");
    auto flags = std::make_shared<ExploreFlags>(ExploreFlags{.extensions = extensions});
    command
        ->add_option("path",
                     flags->path,
                     "Scenario file, or a directory of scenarios with chaos lines")
        ->required();
    add_strategy_option(
        *command,
        flags->strategy,
        fmt::format("One of {} (default: portfolio)", fmt::join(sim::all_strategy_names(), ", ")));
    add_search_options(
        *command,
        flags->search,
        "Seeds of each scenario (default: 1000; no limit with --minutes or exhaustive)");
    command->footer(
        "Examples:\n"
        "  glasslog sim explore my.scenario --seeds 200\n"
        "  glasslog sim explore scenarios/regressions --minutes 60 --out results\n"
        "  glasslog sim explore my.scenario --seeds 100000 --part 2/5 --out results\n"
        "Exit codes: 0 no failure, 1 a failure, 2 invalid input, 3 two runs of one seed differ,\n"
        "4 no run has tested a fault, a chaos line, a named property or a sometimes mark,\n"
        "5 a guest cannot be simulated, 130 interrupted.");
    command->callback([flags, &action] { action = [flags] { return run_explore(*flags); }; });
}

}  // namespace glasslog::cli
