#include "cli/sim/explore/commands.hpp"

#include "cli/sim/lab/scenario_rule.hpp"
#include "cli/sim/scenario_file.hpp"
#include "sim/checkers/parse.hpp"
#include "sim/search/strategy.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>

namespace glasslog::cli {

void add_testing_commands(CLI::App& sim, Action& action, const sim::Extensions& extensions) {
    sim.begin_section("Run scenarios, and search for failures");
    add_run_command(sim, action, extensions);
    add_explore_command(sim, action, extensions);
    add_fuzz_command(sim, action);
    add_report_command(sim, action, extensions);

    sim.begin_section("Test your own programs");
    add_test_command(sim, action);

    sim.begin_section("Understand a failure");
    add_shrink_command(sim, action, extensions);
    add_replay_command(sim, action, extensions);
    add_trace_command(sim, action, extensions);
}

Expected<sim::Scenario, InputError> with_extensions(sim::Scenario scenario,
                                                    const sim::Extensions& extensions,
                                                    const std::string& where) {
    scenario.extensions.insert(scenario.extensions.end(), extensions.begin(), extensions.end());
    std::vector<std::string> names;
    for (const sim::Extension& extension : extensions)
        names.push_back(extension.name);
    for (const sim::Use& use : scenario.uses) {
        if (std::ranges::count(names, use.name) > 0 || use.name == election_rule_word) continue;
        return Unexpected{InputError{
            where,
            fmt::format("this program has no extension '{}'", use.name),
            names.empty() ? "no use line" : fmt::format("one of {}", fmt::join(names, ", ")),
            "run the scenario with the program that defines it; see "
            "docs/how-to/extend-the-simulator.md"}};
    }
    return scenario;
}

Expected<sim::Scenario, InputError> recorded_run(const trace::TraceHeader& header,
                                                 const std::string& path,
                                                 const sim::Extensions& extensions,
                                                 GuestPolicy policy) {
    if (!header.scenario) {
        return Unexpected{InputError{path,
                                     "this is not the trace of a scenario",
                                     "a file from glasslog sim run --trace",
                                     {}}};
    }
    sim::Scenario scenario = TRY(sim::parse_scenario(header.configuration, path + ", scenario"));
    scenario.seed = header.seed;
    scenario = TRY(admit_guests(std::move(scenario), {path}, policy));
    return with_extensions(std::move(scenario), extensions, path);
}

Expected<void, InputError> check_output(const std::string& option,
                                        const std::string& output,
                                        const std::vector<std::string>& inputs) {
    for (const std::string& input : inputs) {
        std::error_code missing;
        if (!std::filesystem::equivalent(output, input, missing)) continue;
        return Unexpected{InputError{option, "this would overwrite " + input, "another file", {}}};
    }
    return {};
}

ExitCode exit_of(const sim::RunReport& report) {
    for (const std::string& problem : report.unread_trace)
        fmt::print(stderr, "glasslog sim: the trace is incomplete: {}\n", problem);
    const bool holds = report.code == sim::RunCode::holds;
    if (holds && !report.unread_trace.empty()) return ExitCode::failed;
    return static_cast<ExitCode>(report.code);
}

CLI::Option* add_strategy_option(CLI::App& command,
                                 std::string& strategy,
                                 const std::string& about) {
    return command.add_option("--strategy NAME", strategy, about)
        ->check({.words = sim::all_strategy_names()});
}

Expected<sim::Scenario, InputError> read_run(const std::string& file,
                                             const std::string& strategy,
                                             std::optional<std::uint64_t> seed,
                                             const sim::Extensions& extensions,
                                             GuestPolicy policy) {
    sim::Scenario scenario = TRY(read_scenario(file, policy));
    scenario = TRY(with_extensions(std::move(scenario), extensions, file));
    const std::uint64_t number = seed.value_or(scenario.seed);
    if (strategy.empty()) {
        scenario.seed = number;
        return scenario;
    }
    if (auto varied = sim::vary(std::move(scenario), *sim::find_strategy(strategy), number))
        return std::move(*varied);
    return Unexpected{InputError{"--seed",
                                 fmt::format("the strategy {} has no run {}", strategy, number),
                                 "a seed that glasslog sim explore has printed",
                                 {}}};
}

void add_language_option(CLI::App& command, std::string& language) {
    language = os::environment("LANG").starts_with("pt") ? "pt_BR" : "en";
    command.add_option("--lang LANGUAGE", language, "en or pt_BR (default: the one in LANG)")
        ->check(CLI::IsMember({"en", "pt_BR"}));
}

void add_properties_flag(CLI::App& command, bool& is_set) {
    command.add_flag("--properties",
                     is_set,
                     "List every property: held, never exercised, or why it does not apply");
}

}  // namespace glasslog::cli
