// glasslog sim direct MODEL: runs state machines alone, and checks their properties after every
// step. Every model has random runs, replays and shrinking. Raft also has an exhaustive search.

#include "cli/common/commands.hpp"
#include "cli/common/json.hpp"
#include "cli/common/messages.hpp"
#include "cli/sim/campaign.hpp"
#include "core/os/os_clock.hpp"
#include "core/os/process.hpp"
#include "sim/direct/partitions/model.hpp"
#include "sim/direct/raft/exhaustive.hpp"
#include "sim/direct/raft/model.hpp"
#include "sim/direct/shrink.hpp"
#include "sim/direct/zookeeper/model.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>

namespace glasslog::cli {
namespace {

namespace direct = sim::direct;

constexpr std::size_t script_bytes_max = 16 << 20;

struct DirectFlags {
    std::optional<std::uint64_t> seed;
    std::string seeds = "1..1000";
    int jobs = 2;
    std::vector<std::string> mistakes;
    std::vector<std::string> watched;
    std::string strategy;
    std::string file;
    bool is_json = false;
    bool is_traced = false;
    bool is_shrunk = false;

    // Only Raft has these.
    std::optional<int> voters;
    bool is_exhaustive = false;
    sim::kraft::ExhaustiveOptions exhaustive;
};

template <direct::Model M>
std::string direct_path() {
    return fmt::format("sim direct {}", M::name);
}

template <direct::Model M>
Expected<direct::ExploreOptions, InputError> explore_options(const DirectFlags& flags) {
    direct::ExploreOptions options{.voters = flags.voters};
    for (const std::string& name : flags.mistakes)
        options.planted.push_back(TRY(sim::find_mistake(name, M::simulation, "--mistake")));
    for (const std::string& name : flags.watched) {
        const auto* const one = TRY(direct::find_checked_property(name, M::simulation, "--watch"));
        options.watched.watch(*one);
    }
    if (flags.strategy.empty()) return options;
    options.strategy =
        TRY(direct::find_row(M::strategies, "strategy", flags.strategy, "--strategy"));
    return options;
}

// --- output

std::string direct_verdict(const std::optional<sim::Finding>& finding) {
    if (!finding) return "holds";
    return fmt::format("{} at event {}: {}",
                       finding->property->name,
                       finding->event,
                       finding->text);
}

// Returns the report in the form that run_campaign() reads. In almost every run, some planned fault
// has no effect, so only the campaign as a whole can be inconclusive.
template <direct::Model M>
std::string json_line_of(const direct::RandomRun<M>& run) {
    Json faults = Json::array();
    for (const direct::EffectCount& effect : run.effects) {
        if (!effect.is_planned) continue;
        Json& one = faults.emplace_back();
        one["fault"] = effect.name;
        one["effects"] = effect.count;
    }
    return to_line({{"seed", run.seed},
                    {"strategy", run.strategy},
                    {"code", static_cast<int>(run.finding ? ExitCode::failed : ExitCode::done)},
                    {"verdict", direct_verdict(run.finding)},
                    {"events", run.steps},
                    {"hash", fmt::format("{:016x}", run.digest)},
                    {"faults", std::move(faults)}});
}

template <direct::Model M>
void print_states(const direct::Script<M>& script) {
    typename M::World world(script.world);
    for (const auto& command : script.commands) {
        if (world.finding()) break;
        if (world.apply(command)) {
            fmt::print("{}\n{}", text(command), M::describe(world));
        } else {
            fmt::print("{}  (not applicable)\n", text(command));
        }
    }
}

// Standard output gets only the script, so that it can be redirected to a file.
template <direct::Model M>
ExitCode print_shrunk(const direct::Outcome<M>& outcome) {
    if (!outcome.finding) {
        fmt::print(stderr,
                   "glasslog {}: the run violates no property, so there is nothing to shrink\n",
                   direct_path<M>());
        return ExitCode::failed;
    }
    const direct::Shrunk<M> shrunk = direct::shrink(outcome.script);
    fmt::print("{}", text(shrunk.script));
    fmt::print(stderr,
               "reduced {} commands to {} in {} replays; {}\n",
               outcome.script.commands.size(),
               shrunk.script.commands.size(),
               shrunk.replays,
               shrunk.is_minimal ? "removing any other command loses the violation"
                                 : "stopped at the limit of replays");
    return ExitCode::failed;
}

// --- what the flags ask for

// Succeeds if the run ends as its script expects.
template <direct::Model M>
ExitCode replay_script(const DirectFlags& flags) {
    const auto bytes = os::read_file(flags.file, script_bytes_max);
    if (!bytes) return complain(direct_path<M>(), "--replay: " + bytes.error().text());
    const auto script = direct::parse_script<M>(as_text(bytes->view()), flags.file);
    if (!script) return complain(direct_path<M>(), script.error());
    if (flags.is_traced) print_states(*script);
    const direct::Outcome<M> outcome = direct::replay(*script);
    if (flags.is_shrunk) return print_shrunk(outcome);
    const bool is_expected = outcome.script.expected == script->expected;
    fmt::print("{}{}\n",
               is_expected && outcome.finding ? "as expected: " : "",
               direct_verdict(outcome.finding));
    return is_expected ? ExitCode::done : ExitCode::failed;
}

template <direct::Model M>
ExitCode print_random_run(const direct::RandomRun<M>& run, const DirectFlags& flags) {
    if (flags.is_traced) print_states(run.script);
    if (run.finding) fmt::print(stderr, "seed {}: {}\n", run.seed, direct_verdict(run.finding));
    if (flags.is_shrunk) return print_shrunk<M>(run);
    if (flags.is_json) {
        fmt::print("{}\n", json_line_of(run));
    } else if (run.finding) {
        fmt::print("{}", text(run.script));
    } else {
        fmt::print("seed {}: holds, {} events, hash {:016x}\n", run.seed, run.steps, run.digest);
    }
    return run.finding ? ExitCode::failed : ExitCode::done;
}

// --shrink and --trace need one run, so they get the first that fails.
template <direct::Model M>
ExitCode print_first_failure(const direct::ExploreOptions& options,
                             sim::SeedRange seeds,
                             const DirectFlags& flags) {
    for (std::uint64_t seed = seeds.first;; ++seed) {
        const direct::RandomRun<M> run = direct::explore<M>(options, seed);
        if (run.finding) return print_random_run(run, flags);
        if (seed == seeds.last) break;
    }
    fmt::print(stderr,
               "seeds {}..{}: all properties hold, so there is no run to {}\n",
               seeds.first,
               seeds.last,
               flags.is_shrunk ? "shrink" : "trace");
    return ExitCode::done;
}

template <direct::Model M>
ExitCode explore_seeds(const direct::ExploreOptions& options, const DirectFlags& flags) {
    const auto seeds = sim::parse_seeds(flags.seeds);
    if (!seeds) return complain(direct_path<M>(), seeds.error());
    if (flags.is_shrunk || flags.is_traced) return print_first_failure<M>(options, *seeds, flags);
    const RunSeed run = [&](std::uint64_t seed) {
        return json_line_of(direct::explore<M>(options, seed));
    };
    return run_campaign(run, *seeds, flags.jobs, flags.is_json ? Output::json : Output::text);
}

// Says why an exhaustive search is incomplete.
const char* limit_of(const sim::kraft::ExhaustiveReport& report) {
    if (report.finding) return " (stopped at a violation)";
    return report.is_complete ? "" : " (stopped at the limit of states)";
}

ExitCode explore_all_runs(const direct::ExploreOptions& options, const DirectFlags& flags) {
    sim::kraft::ExhaustiveOptions search = flags.exhaustive;
    for (const sim::Mistake* const mistake : options.planted)
        mistake->plant(search.rules);
    search.watched = options.watched;
    search.voters = options.voters.value_or(search.voters);
    const os::OsClock clock;
    const Instant begin = clock.now();
    const sim::kraft::ExhaustiveReport report = sim::kraft::explore_all(search);
    const Duration spent = clock.now() - begin;
    if (flags.is_json) {
        fmt::print("{}\n",
                   to_line({{"depth", report.depth},
                            {"states", report.states},
                            {"steps", report.steps},
                            {"complete", report.is_complete},
                            {"milliseconds", spent.milliseconds()},
                            {"verdict", direct_verdict(report.finding)}}));
    } else {
        fmt::print("depth {}{}, {} states, {} steps, {}: {}\n",
                   report.depth,
                   limit_of(report),
                   report.states,
                   report.steps,
                   spent,
                   direct_verdict(report.finding));
        for (const sim::kraft::Command& command : report.path)
            fmt::print("{}\n", text(command));
    }
    return report.finding ? ExitCode::failed : ExitCode::done;
}

template <direct::Model M>
ExitCode run_model(const DirectFlags& flags) {
    if (!flags.file.empty()) return replay_script<M>(flags);
    const auto options = explore_options<M>(flags);
    if (!options) return complain(direct_path<M>(), options.error());
    if (flags.is_exhaustive) return explore_all_runs(*options, flags);
    if (!flags.seed) return explore_seeds<M>(*options, flags);
    return print_random_run(direct::explore<M>(*options, *flags.seed), flags);
}

// --- the flags

void add_model_flags(CLI::App& command, DirectFlags& flags) {
    auto* const seed = command.add_option("--seed N",
                                          flags.seed,
                                          "Run one seed, and print its commands if it fails");
    command.add_option("--seeds N|A..B", flags.seeds, "Run the seeds 1 to N, or A to B")
        ->capture_default_str()
        ->excludes(seed);
    command.add_option("--jobs N", flags.jobs, "Parallel processes for --seeds")
        ->capture_default_str()
        ->check(CLI::Range(1, 256));
    auto* const mistake =
        command.add_option("--mistake NAME",
                           flags.mistakes,
                           "Plant a mistake that glasslog reference mistakes lists");
    auto* const watch =
        command.add_option("--watch PROPERTY", flags.watched, "Check only this property");
    command.add_option("--strategy NAME",
                       flags.strategy,
                       "Choose faults only by this strategy (default: all in turn)");
    // A script has its own `mistake` and `watch` lines.
    command.add_option("--replay FILE", flags.file, "Run the commands in FILE")
        ->excludes(seed)
        ->excludes(mistake)
        ->excludes(watch);
    command.add_flag("--shrink",
                     flags.is_shrunk,
                     "Remove all commands that the violation does not need; with --seeds, from the "
                     "first run that fails");
    command.add_flag("--trace", flags.is_traced, "Print each command, and the state after it");
    command.add_flag("--json", flags.is_json, "Print a JSON object for each run");
}

void add_raft_flags(CLI::App& command, DirectFlags& flags) {
    command
        .add_option("--voters N",
                    flags.voters,
                    "Number of voters (default: random; 3 with --exhaustive)")
        ->check(CLI::Range(1, 9));
    // That search finds a shortest run by itself, and prints only its commands.
    command.add_flag("--exhaustive", flags.is_exhaustive, "Search all runs of a small cluster")
        ->excludes("--shrink")
        ->excludes("--trace");
    command.add_flag("--led",
                     flags.exhaustive.begins_led,
                     "With --exhaustive: start with an elected leader");
    command
        .add_option("--emptied N",
                    flags.exhaustive.emptied_max,
                    "With --exhaustive: directories that are emptied in a run")
        ->check(CLI::Range(0, 9));
    command.add_flag("--coarse",
                     flags.exhaustive.is_coarse,
                     "With --exhaustive: a request, its response and their syncs are one step");
    command.add_option("--depth N", flags.exhaustive.depth, "With --exhaustive: commands in a run")
        ->capture_default_str()
        ->check(CLI::Range(1, 1'000));
    command
        .add_option("--states N",
                    flags.exhaustive.states_max,
                    "With --exhaustive: largest number of states")
        ->capture_default_str();
}

struct ModelHelp {
    const char* about;
    const char* mistake;  // for the examples; seed 1 must find it
};

template <direct::Model M>
std::string model_footer(const ModelHelp& help) {
    std::string footer = "Strategies:\n";
    for (const direct::StrategyKind& strategy : M::strategies)
        footer += fmt::format("  {:<17}{}\n", strategy.name, strategy.about);
    return footer +
           fmt::format(
               "Examples:\n"
               "  glasslog {0} --seeds 1..100000\n"
               "  glasslog {0} --mistake {1}\n"
               "  glasslog {0} --mistake {1} --seed 1 --shrink > short.txt\n"
               "  glasslog {0} --replay short.txt --trace\n"
               "Exit codes: 0 all properties hold, 1 one is violated, 2 invalid input, 4 a fault\n"
               "had no effect in any run.",
               direct_path<M>(),
               help.mistake);
}

template <direct::Model M>
void add_model_command(CLI::App& parent, Action& action, const ModelHelp& help) {
    CLI::App* const command = parent.add_subcommand(std::string(M::name), help.about);
    auto flags = std::make_shared<DirectFlags>();
    add_model_flags(*command, *flags);
    if (M::simulation == sim::Simulation::raft) add_raft_flags(*command, *flags);
    command->footer(model_footer<M>(help));
    command->callback([flags, &action] { action = [flags] { return run_model<M>(*flags); }; });
}

}  // namespace

void add_direct_command(CLI::App& sim, Action& action) {
    CLI::App* const command =
        sim.add_subcommand("direct",
                           "Check the state machines alone, or plot how long elections take");
    command->require_subcommand(1);
    add_model_command<sim::kraft::Model>(
        *command,
        action,
        {"Run the machines of a Raft quorum", "stale-leader-read"});
    add_model_command<sim::partitions::Model>(
        *command,
        action,
        {"Run the machines of partitions, and the controller", "min-not-maximal-isr"});
    add_model_command<sim::zk::Model>(
        *command,
        action,
        {"Run the machines of a ZooKeeper ensemble, and its clients", "zk-local-expiry"});
    add_elections_command(*command, action);
    command->footer(
        "Examples:\n"
        "  glasslog sim direct raft --exhaustive --depth 12\n"
        "  glasslog sim direct partitions --seeds 1..100 --mistake hw-truncation-loss\n"
        "  glasslog sim direct zookeeper --seeds 100\n"
        "  glasslog sim direct elections --voters 3 --loss 10");
}

}  // namespace glasslog::cli
