// glasslog sim run, and glasslog sim trace serve: run scenarios in the deterministic simulator.

#include "cli/common/commands.hpp"
#include "cli/common/messages.hpp"
#include "cli/sim/campaign.hpp"
#include "cli/sim/explore/commands.hpp"
#include "cli/sim/measures.hpp"
#include "cli/sim/replay/leaks.hpp"
#include "cli/sim/scenario_file.hpp"
#include "cli/sim/variants.hpp"
#include "core/os/process.hpp"
#include "core/os/trace/file_sink.hpp"
#include "core/trace/kinds/guest.hpp"
#include "core/trace/kinds/node.hpp"
#include "sim/faults/fault_kind.hpp"
#include "sim/language/parser/guest_parser.hpp"
#include "sim/run/run.hpp"
#include "sim/run/serve.hpp"
#include "sim/specification/catalogue.hpp"

#include <fmt/format.h>

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <unistd.h>

namespace glasslog::cli {
namespace {

struct SimFlags {
    std::string file;
    std::optional<std::uint64_t> seed;
    std::string seeds;  // "A..B"
    std::string strategy;
    std::vector<std::string> sets;
    bool is_csv = false;
    bool is_plotted = false;
    int jobs = 2;
    std::string trace;
    bool is_json = false;
    bool lists_properties = false;
    bool only_prints = false;
    bool checks_determinism = false;
    std::vector<std::string> other_builds;
    bool allows_guests = false;
    std::string language;
    sim::Extensions extensions;
};

constexpr const char* run_examples =
    "Examples:\n"
    "  glasslog sim run power-loss\n"
    "  glasslog sim run my.scenario --seeds 1..1000 --jobs 2\n"
    "  glasslog sim run my.scenario --trace my.trace && glasslog-gui my.trace\n"
    "  glasslog sim run my.scenario --seeds 100 --set coordination=kraft,zookeeper --csv\n"
    "  glasslog sim run acks --print >my.scenario\n"
    "  glasslog sim run my.scenario --seed 7 --check-determinism\n"
    "Exit codes: 0 the scenario holds, 1 it is violated, 2 invalid scenario, 3 nondeterministic "
    "run,\n"
    "4 a requested fault had no effect, or a named property or a check was never exercised,\n"
    "5 a guest cannot be simulated, 70 an assertion failed.";

// Lists the names that the steps and checks of a scenario can use.
std::string scenario_words_help() {
    std::vector<std::string> faults;
    for (const sim::FaultKind& kind : sim::fault_kinds())
        faults.emplace_back(kind.name);
    return "\n\nFaults (`glasslog reference faults` explains them):" + word_list("", faults) +
           "\n\nProperties (`glasslog reference properties` explains them):" +
           word_list("", sim::property_names(sim::Simulation::scenario));
}

// Prints a line of narration with its virtual time.
void narrate(const SimFlags& flags,
             Instant at,
             const std::string& english,
             const std::string& portuguese) {
    const bool is_portuguese = flags.language == "pt_BR" && !portuguese.empty();
    fmt::print("{:>9}  {}\n", fmt::format("{}", at), is_portuguese ? portuguese : english);
}

void show_guest_output(const SimFlags& flags, sim::RunOptions& options) {
    options.observe = [&flags,
                       names = std::map<NodeId, std::string>(),
                       earlier = std::move(options.observe)](const trace::Event& event) mutable {
        if (earlier) earlier(event);
        if (const auto start = trace::decode<trace::kinds::NodeStarted>(event))
            names[event.node] = start->name;
        if (const auto line = trace::decode<trace::kinds::GuestPrinted>(event))
            narrate(flags, event.time, fmt::format("{} | {}", names[event.node], line->text), {});
        if (const auto exit = trace::decode<trace::kinds::GuestExited>(event)) {
            const std::string how = exit->signal == 0
                                        ? fmt::format("exits with {}", exit->code)
                                        : fmt::format("ends by signal {}", exit->signal);
            narrate(flags, event.time, fmt::format("{} {}", names[event.node], how), {});
        }
    };
}

void suggest_explanation(const SimFlags& flags) {
    if (flags.trace.empty()) {
        fmt::print("to find the cause, run it again with --trace run.trace\n");
    } else {
        fmt::print(
            "find the cause with: glasslog sim trace why {0}\n"
            "or watch the run:    glasslog-gui {0}\n",
            flags.trace);
    }
}

ExitCode run_one(const sim::Scenario& scenario, const SimFlags& flags) {
    std::unique_ptr<os::FileSink> sink;
    if (!flags.trace.empty()) {
        auto created = os::FileSink::create(flags.trace);
        if (!created) return complain("sim", fmt::format("--trace: {}", created.error().text()));
        sink = std::move(*created);
    }
    sim::RunOptions options;
    options.sink = sink.get();
    if (!flags.is_json) {
        options.say = [&](Instant at, const std::string& en, const std::string& pt) {
            narrate(flags, at, en, pt);
        };
        options.note = [&](Instant at, const std::string& en, const std::string& pt) {
            narrate(flags, at, "· " + en, "· " + pt);
        };
    }
    if (!flags.is_json && sim::has_guests(scenario)) show_guest_output(flags, options);
    const sim::RunReport report = sim::run_scenario(scenario, scenario.seed, std::move(options));
    const sim::Detail detail = flags.lists_properties ? sim::Detail::full : sim::Detail::brief;
    fmt::print("{}\n", flags.is_json ? sim::report_json(report) : sim::report_text(report, detail));
    if (report.code == sim::RunCode::violated && !flags.is_json) suggest_explanation(flags);
    return exit_of(report);
}

// The run that is judged comes last, because the detectors need a process that has run nothing.
ExitCode check_and_run(const sim::Scenario& scenario, const SimFlags& flags) {
    const ExitCode checked = report_leaks(scenario, flags.other_builds, flags.is_json);
    if (checked != ExitCode::done && checked != ExitCode::false_green) return checked;
    const ExitCode judged = run_one(scenario, flags);
    return judged == ExitCode::done ? checked : judged;
}

// A failure of one variant counts before a gap in what another has tested.
ExitCode run_variants(const std::vector<ScenarioVariant>& variants, const SimFlags& flags) {
    const sim::Scenario& first = variants.front().scenario;
    Expected<sim::SeedRange, InputError> seeds = sim::SeedRange{first.seed, first.seed};
    if (!flags.seeds.empty()) seeds = sim::parse_seeds(flags.seeds);
    if (!seeds) return complain("sim", seeds.error());
    if (flags.is_plotted && first.measures.empty())
        return complain("sim", "--plot: the scenario has no measure line");
    Output output = flags.lists_properties ? Output::full_text : Output::text;
    if (flags.is_json) output = Output::json;
    if (flags.is_csv) output = Output::csv;
    if (flags.is_csv) fmt::print("{}\n", csv_head(variants.front().settings, first.measures));
    ExitCode worst = ExitCode::done;
    for (const ScenarioVariant& variant : variants) {
        const RunSeed run = [&variant](std::uint64_t seed) {
            return sim::report_json(sim::run_scenario(variant.scenario, seed));
        };
        const Experiment experiment{variant.settings, first.measures.size(), flags.is_plotted};
        const ExitCode code = run_campaign(run, *seeds, flags.jobs, output, experiment);
        if (worst == ExitCode::done || (worst == ExitCode::false_green && code != ExitCode::done))
            worst = code;
    }
    return worst;
}

ExitCode run(const SimFlags& flags) {
    const GuestPolicy policy = flags.only_prints ? GuestPolicy::inert : GuestPolicy::unless_link;
    const auto given = read_run(flags.file, flags.strategy, flags.seed, flags.extensions, policy);
    if (!given) return complain("sim", given.error());
    const auto variants = variants_of(*given, flags.sets);
    if (!variants) return complain("sim", variants.error());
    const bool needs_one = flags.only_prints || flags.checks_determinism || !flags.trace.empty();
    if (needs_one && variants->size() > 1)
        return complain("sim",
                        "--print, --trace and --check-determinism need one value in each --set");
    const sim::Scenario& scenario = variants->front().scenario;
    if (flags.only_prints) {
        fmt::print("{}", sim::print(scenario));
        return ExitCode::done;
    }
    if (flags.checks_determinism) return check_and_run(scenario, flags);
    const auto apart = check_output("--trace", flags.trace, {flags.file});
    if (!apart) return complain("sim", apart.error());
    const bool is_table = variants->size() > 1 || flags.is_csv || flags.is_plotted;
    if (flags.seeds.empty() && !is_table) return run_one(scenario, flags);
    return run_variants(*variants, flags);
}

// Reads commands from standard input, and writes the trace to standard output.
ExitCode serve(const SimFlags& flags) {
    const auto scenario =
        read_run(flags.file, "", flags.seed, flags.extensions, policy_of_flag(flags.allows_guests));
    if (!scenario) {
        // The window shows this in its status bar, which a list of all expected words would fill.
        InputError error = scenario.error();
        if (!error.hint.empty()) error.expected.clear();
        return complain("sim", error);
    }
    os::FileSink sink{os::Descriptor(STDOUT_FILENO)};
    sim::Serve serve(*scenario, scenario->seed, sink);
    std::string pending;
    while (!serve.is_ended()) {
        const auto bytes = os::read_some(STDIN_FILENO, 4096);
        if (!bytes || bytes->empty()) break;
        pending += as_text(bytes->view());
        if (pending.size() > scenario_bytes_max)
            return complain("sim", "standard input: a line is longer than 1 MiB");
        for (std::size_t end = 0; (end = pending.find('\n')) != std::string::npos;) {
            const auto taken = serve.line(pending.substr(0, end));
            if (!taken) fmt::print(stderr, "{}\n", taken.error().text());
            pending.erase(0, end + 1);
        }
    }
    return serve.report() ? exit_of(*serve.report()) : ExitCode::interrupted;
}

using Flags = std::shared_ptr<SimFlags>;

void add_action(CLI::App& command,
                const Flags& flags,
                Action& action,
                ExitCode (*perform)(const SimFlags&)) {
    command.callback(
        [flags, &action, perform] { action = [flags, perform] { return perform(*flags); }; });
}

void add_checking_options(CLI::App& command, SimFlags& flags) {
    auto* print = command.add_flag("--print",
                                   flags.only_prints,
                                   "Only check the scenario, and print it with its defaults");
    auto* check = command.add_flag(
        "--check-determinism",
        flags.checks_determinism,
        "First check that other addresses, variables and earlier runs change no event");
    for (const char* other : {"--seeds", "--trace"}) {
        print->excludes(other);
        check->excludes(other);
    }
    print->excludes(check)->excludes("--json")->excludes("--properties");
    command
        .add_option("--against PROGRAM",
                    flags.other_builds,
                    "With --check-determinism: also compare with this other build; can be repeated")
        ->one_value_each()
        ->needs(check);
}

void add_experiment_options(CLI::App& command, SimFlags& flags) {
    command
        .add_option("--set [NAME:]KEY=A,B",
                    flags.sets,
                    "Run with each of these values on the cluster line, or on the line of a topic, "
                    "a load, net or disk; can be repeated")
        ->one_value_each();
    auto* csv = command.add_flag("--csv", flags.is_csv, "Print a table with a row for each run");
    auto* plot = command.add_flag("--plot", flags.is_plotted, "Plot the times of each measure");
    for (const char* other : {"--json", "--trace", "--print", "--check-determinism"}) {
        csv->excludes(other);
        plot->excludes(other);
    }
    csv->excludes("--properties");
}

}  // namespace

void add_run_command(CLI::App& sim, Action& action, const sim::Extensions& extensions) {
    auto flags = std::make_shared<SimFlags>(SimFlags{.extensions = extensions});
    CLI::App* command = sim.add_subcommand("run", "Run a scenario and check what it expects");
    command->add_option("scenario", flags->file, "Scenario file, or the name of a lesson")
        ->required();
    auto* seed = command->add_option("--seed N",
                                     flags->seed,
                                     "Random seed (default: the one in the scenario)");
    auto* seeds = command
                      ->add_option("--seeds N|A..B",
                                   flags->seeds,
                                   "Run the seeds 1 to N, or A to B, and list those that fail")
                      ->excludes(seed);
    add_strategy_option(*command, flags->strategy, "Repeat a run of glasslog sim explore")
        ->excludes(seeds);
    command->add_option("--jobs N", flags->jobs, "Parallel processes for --seeds (default: 2)")
        ->check(CLI::Range(1, 256));
    command->add_option("--trace FILE", flags->trace, "Write all events to FILE")->excludes(seeds);
    add_language_option(*command, flags->language);
    add_properties_flag(*command, flags->lists_properties);
    command->add_flag("--json", flags->is_json, "Print a JSON object for each run");
    add_checking_options(*command, *flags);
    add_experiment_options(*command, *flags);
    command->footer(run_examples + scenario_words_help());
    add_action(*command, flags, action, run);
}

void add_serve_command(CLI::App& trace, Action& action, const sim::Extensions& extensions) {
    auto flags = std::make_shared<SimFlags>(SimFlags{.extensions = extensions});
    CLI::App* command = trace.add_subcommand(
        "serve",
        "Control a run by commands on standard input; write the trace to standard output");
    command->add_option("scenario", flags->file, "Scenario file, or the name of a lesson")
        ->required();
    command->add_option("--seed N", flags->seed, "Random seed (default: the one in the scenario)");
    add_allow_guests_flag(*command, flags->allows_guests);
    command->footer(
        "Commands: run until 3s | run for 20ms | crash b1 | at 3.2s crash b1 | end\n"
        "Example: printf 'run until 3s\\ncrash b1\\nend\\n' | glasslog sim trace serve my.scenario "
        ">my.trace");
    add_action(*command, flags, action, serve);
}

}  // namespace glasslog::cli
