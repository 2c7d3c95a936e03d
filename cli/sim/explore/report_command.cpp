// glasslog sim report: merges the results of explore and fuzz, finds their gaps, and shrinks their
// failures.

#include "cli/sim/explore/commands.hpp"
#include "cli/sim/explore/failure_files.hpp"
#include "cli/sim/explore/gaps.hpp"
#include "cli/sim/scenario_file.hpp"

#include <fmt/format.h>

#include <memory>

namespace glasslog::cli {
namespace {

struct ReportFlags {
    std::vector<std::string> directories;
    SummaryFlags summary;
    ShrinkEffort effort;
    bool allows_guests = false;
    sim::Extensions extensions;
};

// Results may come from somebody else, so the files that they name run no code unless that is
// asked.
Expected<sim::Scenario, InputError> scenario_of(const RunResult& run, const ReportFlags& flags) {
    const auto refuse = [](const std::string& where, const char* what) {
        return Unexpected{InputError{where, what, {}, {}}};
    };
    if (run.key.build != build_name()) return refuse(run.key.build, "only that build repeats it");
    const GuestPolicy policy = policy_of_flag(flags.allows_guests);
    Exploration exploration;
    if (run.is_generated()) {
        exploration = TRY(exploration_of(run.request.fuzz, policy));
    } else {
        auto scenario = TRY(read_run(run.scenario, "", {}, flags.extensions, policy));
        exploration.scenarios.push_back({run.scenario, std::move(scenario)});
    }
    if (scenario_hashes(exploration).front() != run.key.scenario_hash)
        return refuse(run.scenario, "its file has changed since the search");
    if (exploration.recipe) {
        exploration.recipe->seed = run.key.seed;
        return sim::fuzz::generate(*exploration.recipe);
    }
    const auto strategy = sim::find_strategy(run.key.strategy);
    if (!strategy) return refuse(run.scenario, "the result names no strategy");
    auto varied = sim::vary(exploration.scenarios.front().scenario, *strategy, run.key.seed);
    if (!varied) return refuse(run.scenario, "its strategy has no such run");
    return std::move(*varied);
}

ExitCode run_report(const ReportFlags& flags) {
    Summary summary;
    Gaps gaps;
    for (const std::string& directory : flags.directories) {
        const auto invalid = read_results(directory, [&](const RunResult& one) {
            summary.add(one);
            gaps.add(one, directory);
            if (!one.failure || summary.has_file(one.failure->name)) return;
            for (const std::string& place : {directory, flags.directories.front()}) {
                const std::string path = failure_path(place, one);
                if (os::path_exists(path)) summary.set_file(one.failure->name, path);
            }
        });
        if (!invalid) return complain("sim report", invalid.error().text());
        if (*invalid > 0)
            fmt::print(stderr, "{}: {} invalid lines are ignored\n", directory, *invalid);
    }
    if (summary.run_count() == 0)
        return complain("sim report",
                        "there are no results; glasslog sim explore --out DIR writes them");
    if (const std::uint64_t count = gaps.outdated_count(); count > 0) {
        fmt::print(stderr,
                   "{} are of searches that were repeated with another build or edited scenarios; "
                   "they count, too\n",
                   counted(count, "result"));
    }
    summary.set_gaps(gaps.in(summary));
    HeldSignals signals;
    const auto repeat = [&flags](const RunResult& run) { return scenario_of(run, flags); };
    write_failures(flags.directories.front(), repeat, flags.effort, signals, summary);
    const ExitCode code = print_summary(summary, flags.summary);
    return signals.has_arrived() ? ExitCode::interrupted : code;
}

}  // namespace

void add_report_command(CLI::App& sim, Action& action, const sim::Extensions& extensions) {
    CLI::App* command =
        sim.add_subcommand("report", "Merge and summarize the results of explore or fuzz");
    auto flags = std::make_shared<ReportFlags>(ReportFlags{.extensions = extensions});
    command
        ->add_option("directories",
                     flags->directories,
                     "Directories of explore --out or fuzz --out")
        ->required();
    add_shrink_seconds_option(*command, flags->effort.seconds);
    add_jobs_option(*command, flags->effort.job_count);
    add_allow_guests_flag(*command, flags->allows_guests);
    add_summary_flags(*command, flags->summary);
    command->footer(
        "Each kind of failure is shrunk once, to a scenario file in the first directory.\n\n"
        "Example: glasslog sim report results other-machine/results\n"
        "Exit codes: those of glasslog sim explore; 3 two results of one run differ,\n"
        "4 runs that were asked for have no result.");
    command->callback([flags, &action] { action = [flags] { return run_report(*flags); }; });
}

}  // namespace glasslog::cli
