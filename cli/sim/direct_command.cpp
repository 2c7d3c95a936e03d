// glasslog sim direct: runs only the Raft state machines, and checks Raft's safety properties after
// every event. Random runs, replays, shrinking, and exhaustive search of a small cluster.

#include "cli/common/commands.hpp"
#include "cli/common/json.hpp"
#include "cli/common/messages.hpp"
#include "cli/sim/machine_flags.hpp"
#include "core/os/os_clock.hpp"
#include "core/os/process.hpp"
#include "sim/direct/raft/exhaustive.hpp"
#include "sim/direct/raft/shrink.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::cli {
namespace {

namespace direct = sim::direct;

struct DirectFlags : MachineFlags {
    std::optional<int> voters;
    bool is_exhaustive = false;
    bool begins_led = false;
    int depth = 12;
    std::uint64_t states_max = 2'000'000;
};

constexpr const char* direct_examples =
    "Examples:\n"
    "  glasslog sim direct --seeds 1..100000 --jobs 2\n"
    "  glasslog sim direct --seed 7 --trace\n"
    "  glasslog sim direct --seeds 1..1000 --rule commit=any_epoch\n"
    "  glasslog sim direct --seed 1 --rule read=from_memory --shrink > stale-read.direct\n"
    "  glasslog sim direct --replay stale-read.direct\n"
    "  glasslog sim direct --exhaustive --depth 12\n"
    "Exit codes: 0 all properties hold, 1 one is violated, 2 invalid input, 4 a fault had no "
    "effect.";

struct Request {
    direct::ExploreOptions options;
    std::vector<const sim::Mistake*> planted;
};

Expected<Request, InputError> request_of(const DirectFlags& flags) {
    Request request;
    request.options.voters = flags.voters;
    for (const std::string& rule : flags.rules) {
        const sim::Mistake* const mistake =
            TRY(sim::find_mistake(rule, sim::Simulation::raft, "--rule"));
        mistake->plant(request.options.rules);
        request.planted.push_back(mistake);
    }

    for (const std::string& name : flags.watched) {
        const auto property = sim::find_property(name, sim::Simulation::raft);
        if (!property)
            return Unexpected{InputError{"--watch",
                                         "unknown property '" + name + "'",
                                         "a name from docs/reference/properties.md",
                                         {}}};
        request.options.watched.watch(*property);
    }
    if (flags.strategy.empty()) return request;
    request.options.strategy = direct::find_strategy(flags.strategy);
    if (!request.options.strategy)
        return Unexpected{InputError{"--strategy",
                                     "unknown strategy '" + flags.strategy + "'",
                                     "uniform, swarm, paired-crashes, state-triggered, wild, "
                                     "reconfigure",
                                     {}}};
    return request;
}

std::string verdict(const std::optional<sim::Finding>& finding) {
    if (!finding) return "holds";
    return fmt::format("{} at event {}: {}",
                       finding->property->name,
                       finding->event,
                       finding->text);
}

Json json_of(const direct::RunReport& report) {
    Json faults = Json::array();
    bool is_bitten = true;
    for (std::size_t i = 0; i < direct::bite_count; ++i) {
        if ((report.requested & 1U << i) == 0) continue;
        is_bitten &= report.bites[i] > 0;
        faults.push_back(
            {{"fault", direct::name_of(static_cast<direct::Bite>(i))}, {"bites", report.bites[i]}});
    }
    const int code = report.finding ? 1 : is_bitten ? 0 : 4;
    return {{"seed", report.seed},
            {"strategy", direct::name_of(report.strategy)},
            {"code", code},
            {"verdict", verdict(report.finding)},
            {"events", report.steps},
            {"hash", fmt::format("{:016x}", report.digest)},
            {"faults", faults}};
}

// Prints the state of each node.
void print_nodes(const direct::World& world) {
    for (const direct::Node& node : world.nodes()) {
        if (!node.is_up()) {
            fmt::print("    {}: down, log end {}\n", node.id, node.disk.log_end());
            continue;
        }
        const raft::State& state = node.state();
        fmt::print("    {}: {} of epoch {}, leader {}, log {}..{}, synced {}, committed {}\n",
                   node.id,
                   raft::role_name(state),
                   state.epoch,
                   state.leader,
                   state.log_start,
                   state.log_end,
                   state.synced_end,
                   state.high_watermark);
    }
}

void print_trace(const direct::Script& script) {
    direct::World world(script.world);
    direct::Pacer pacer(world, script.pace);
    for (const direct::Command& command : script.commands) {
        if (world.finding()) break;
        const bool has_applied = pacer.apply(command);
        fmt::print("{}{}\n", direct::text(command), has_applied ? "" : "  (not applicable)");
        if (has_applied) print_nodes(world);
    }
}

// done: the run violates the expected property, or holds if none is expected.
ExitCode judge(const direct::Script& script, const std::optional<sim::Finding>& finding) {
    if (!script.is_expected || !script.expected) return finding ? ExitCode::failed : ExitCode::done;
    const bool is_it = finding && finding->property == *script.expected;
    return is_it ? ExitCode::done : ExitCode::failed;
}

void print_shrunk(const direct::Script& script) {
    const direct::Shrunk shrunk = direct::shrink(script, replays_max);
    fmt::print("{}", direct::text(shrunk.script));
    fmt::print(stderr,
               "reduced {1} commands to {0} in {2} replays; {3}\n",
               shrunk.script.commands.size(),
               script.commands.size(),
               shrunk.replays,
               shrunk.is_minimal ? "removing any other command loses the violation"
                                 : "stopped at the limit of replays");
}

// Prints to standard error, because standard output is for the script.
ExitCode nothing_to_shrink(const std::string& run) {
    fmt::print(stderr,
               "glasslog sim direct: {} violates no property, so there is nothing to shrink\n",
               run);
    return ExitCode::failed;
}

ExitCode run_replay(const DirectFlags& flags) {
    auto bytes = os::read_file(flags.file, script_bytes_max);
    if (!bytes) return complain("sim direct", fmt::format("--replay: {}", bytes.error().text()));
    auto script = direct::parse_script(as_text(bytes->view()), flags.file);
    if (!script) return complain("sim direct", script.error());
    if (flags.is_traced) print_trace(*script);
    const direct::Replay result = direct::replay(script->world, script->pace, script->commands);
    if (flags.is_shrunk && result.finding) {
        script->is_expected = true;
        script->expected = result.finding->property;
        print_shrunk(*script);
        return ExitCode::failed;
    }
    if (flags.is_shrunk) return nothing_to_shrink("this run");
    const ExitCode code = judge(*script, result.finding);
    const bool is_expected = result.finding && code == ExitCode::done;
    fmt::print("{}{}\n", is_expected ? "as expected: " : "", verdict(result.finding));
    return code;
}

ExitCode run_seed(const Request& request, const DirectFlags& flags) {
    const direct::RunReport report = direct::explore(request.options, *flags.seed);
    const direct::Script script = direct::script_of(report, request.planted);
    if (flags.is_traced) print_trace(script);
    if (flags.is_shrunk && !report.finding)
        return nothing_to_shrink(fmt::format("seed {}", *flags.seed));
    if (flags.is_json) {
        fmt::print("{}\n", json_of(report).dump());
    } else if (!report.finding) {
        fmt::print("seed {}: holds, {} events, hash {:016x}\n",
                   report.seed,
                   report.steps,
                   report.digest);
    } else {
        fmt::print(stderr, "seed {}: {}\n", report.seed, verdict(report.finding));
        if (flags.is_shrunk) {
            print_shrunk(script);
        } else {
            fmt::print("{}", direct::text(script));
        }
    }
    return report.finding ? ExitCode::failed : ExitCode::done;
}

// Why the search is incomplete.
const char* limit_of(const direct::ExhaustiveReport& report) {
    if (report.finding) return " (stopped at a violation)";
    return report.is_complete ? "" : " (stopped at the limit of states)";
}

ExitCode run_exhaustive(const Request& request, const DirectFlags& flags) {
    direct::ExhaustiveOptions options;
    options.rules = request.options.rules;
    options.watched = request.options.watched;
    options.voters = flags.voters.value_or(3);
    options.depth = flags.depth;
    options.begins_led = flags.begins_led;
    options.states_max = flags.states_max;
    const os::OsClock clock;
    const Instant begin = clock.now();
    const direct::ExhaustiveReport report = direct::explore_all(options);
    const Duration spent = clock.now() - begin;
    Json row{{"depth", report.depth},
             {"states", report.states},
             {"steps", report.steps},
             {"complete", report.is_complete},
             {"milliseconds", spent.milliseconds()},
             {"verdict", verdict(report.finding)}};
    if (flags.is_json) {
        fmt::print("{}\n", row.dump());
    } else {
        fmt::print("depth {}{}, {} states, {} steps, {}: {}\n",
                   report.depth,
                   limit_of(report),
                   report.states,
                   report.steps,
                   spent,
                   verdict(report.finding));
        for (const direct::Command& command : report.path)
            fmt::print("{}\n", direct::text(command));
    }
    return report.finding ? ExitCode::failed : ExitCode::done;
}

ExitCode run_direct(const DirectFlags& flags) {
    if (!flags.file.empty()) return run_replay(flags);
    const auto request = request_of(flags);
    if (!request) return complain("sim direct", request.error());
    if (flags.is_exhaustive) return run_exhaustive(*request, flags);
    if (flags.seed) return run_seed(*request, flags);
    const RunSeed run = [&](std::uint64_t seed) {
        return json_of(direct::explore(request->options, seed)).dump();
    };
    return run_seeds("sim direct", flags, run);
}

}  // namespace

void add_direct_command(CLI::App& sim, Action& action) {
    CLI::App* verb =
        sim.add_subcommand("direct",
                           "Run only the Raft state machines, and check their safety properties");
    auto flags = std::make_shared<DirectFlags>();
    add_machine_flags(*verb, *flags, {"direct", "R4", "nodes"});
    verb->add_option("--voters N",
                     flags->voters,
                     "Number of voters (default: random; 3 with --exhaustive)")
        ->check(CLI::Range(1, 9));
    verb->add_flag("--exhaustive", flags->is_exhaustive, "Search all runs of a small cluster");
    verb->add_flag("--led", flags->begins_led, "With --exhaustive: start with an elected leader");
    verb->add_option("--depth N",
                     flags->depth,
                     "With --exhaustive: number of commands in a run (default: 12)")
        ->check(CLI::Range(1, 1'000));
    verb->add_option("--states N",
                     flags->states_max,
                     "With --exhaustive: largest number of states (default: 2000000)");
    verb->footer(direct_examples);
    verb->callback([flags, &action] { action = [flags] { return run_direct(*flags); }; });
}

}  // namespace glasslog::cli
