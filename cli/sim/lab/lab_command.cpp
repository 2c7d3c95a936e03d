#include "cli/sim/lab/lab_command.hpp"

#include "cli/common/json.hpp"
#include "cli/common/messages.hpp"
#include "cli/sim/explore/commands.hpp"
#include "cli/sim/explore/results.hpp"
#include "cli/sim/guests/test_plan.hpp"
#include "cli/sim/lab/carried_files.hpp"
#include "cli/sim/lab/experiment_file.hpp"
#include "cli/sim/lab/supervisor.hpp"
#include "core/base/text/parse.hpp"
#include "core/os/process.hpp"
#include "core/os/trace/file_sink.hpp"
#include "sim/direct/names.hpp"
#include "sim/lab/laboratory.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <memory>
#include <optional>

namespace glasslog::cli {
namespace {

namespace lab = sim::lab;

constexpr const char* lab_path = "sim lab";

// Some unsafe rules fail in only one of several hundred runs.
constexpr std::uint64_t default_lab_runs = 5000;
constexpr int lab_runs_max = 1'000'000'000;

struct LabFlags {
    std::string file;
    int nodes = 3;
    std::optional<int> min_isr;
    std::vector<std::string> without;
    std::vector<std::string> watched;
    std::optional<int> depth;
    std::optional<std::uint64_t> runs;
    std::optional<std::uint64_t> seed;
    std::string steps;  // their names, with commas between them
    std::vector<std::string> libraries;
    std::string trace;
    bool is_new = false;
    bool is_new_vote = false;
    bool prints_header = false;
    bool is_json = false;
};

// --- what the flags ask for

// These depths take a few seconds even in the demo's unoptimized build.
int default_lab_depth(lab::Arena arena, int nodes) {
    if (arena == lab::Arena::quorum) return nodes <= 3 ? 4 : 2;
    return nodes <= 3 ? 5 : 4;
}

Expected<lab::Setup, InputError> lab_setup(const LabFlags& flags, lab::Arena arena) {
    lab::Setup setup{.nodes = flags.nodes, .watched = flags.watched};
    setup.min_isr = flags.min_isr.value_or(setup.min_isr);
    if (flags.min_isr && arena == lab::Arena::quorum)
        return Unexpected{InputError{"--min-isr", "a quorum has no such setting", {}, "omit it"}};
    if (setup.min_isr > setup.nodes) {
        return Unexpected{InputError{"--min-isr",
                                     "it exceeds the number of nodes",
                                     fmt::format("at most {}", setup.nodes),
                                     {}}};
    }
    std::vector<lab::ActionKind> faults;
    for (const lab::ActionKind& kind : lab::action_kinds) {
        if (kind.is_optional && kind.is_in(arena)) faults.push_back(kind);
    }
    for (const std::string& name : flags.without) {
        const std::size_t row = TRY(sim::direct::find_row(faults, "fault", name, "--without"));
        setup.without.push_back(faults[row].action);
    }
    return setup;
}

Expected<lab::Effort, InputError> lab_effort(const LabFlags& flags,
                                             const lab::Experiment& experiment) {
    if (experiment.search != nullptr && (flags.depth || flags.runs || flags.seed)) {
        return Unexpected{InputError{
            .where = flags.file,
            .what = "it has a search of its own, which --depth, --runs and --seed do not control",
            .hint = "RapidCheck takes such settings as in RC_PARAMS='seed=3 max_success=1000'"}};
    }
    return lab::Effort{
        .depth = flags.depth.value_or(default_lab_depth(lab::arena_of(experiment), flags.nodes)),
        .runs = flags.runs.value_or(default_lab_runs),
        .seed = flags.seed.value_or(1)};
}

// Returns the names of the properties that the search checks.
Expected<std::vector<std::string>, InputError> watched_in_lab(const LabFlags& flags,
                                                              const lab::Referee& referee) {
    std::vector<std::string> names;
    for (const sim::Property* const property : referee.properties())
        names.emplace_back(property->name);
    for (const std::string& name : flags.watched) {
        if (std::ranges::count(names, name) == 0)
            return Unexpected{sim::direct::unknown_name("property", name, names, "--watch")};
    }
    return flags.watched.empty() ? names : flags.watched;
}

Expected<std::vector<lab::Step>, InputError> given_steps(const LabFlags& flags,
                                                         const std::vector<lab::Step>& possible) {
    std::vector<std::string> names;
    for (const lab::Step& step : possible)
        names.push_back(name_of(step));
    std::vector<lab::Step> steps;
    for (const std::string_view name : split_list(flags.steps, ',')) {
        const auto found = std::ranges::find(names, name);
        if (found == names.end())
            return Unexpected{
                sim::direct::unknown_name("step", std::string(name), names, "--steps")};
        steps.push_back(possible[static_cast<std::size_t>(found - names.begin())]);
    }
    return steps;
}

std::string step_list(const std::vector<lab::Step>& steps) {
    std::vector<std::string> names;
    for (const lab::Step& step : steps)
        names.push_back(name_of(step));
    return fmt::format("{}", fmt::join(names, ","));
}

// Returns the options that describe the cluster, each after a space.
std::string setup_options(const LabFlags& flags) {
    std::string options =
        flags.nodes == LabFlags().nodes ? "" : fmt::format(" --nodes {}", flags.nodes);
    if (flags.min_isr) options += fmt::format(" --min-isr {}", *flags.min_isr);
    return options;
}

// Returns a command with the same result. It names the defaults of the search, which may change.
std::string lab_command_line(const LabFlags& flags,
                             const lab::Effort& effort,
                             bool has_own_search) {
    std::string line = "glasslog sim lab " + quoted_for_shell(flags.file) + setup_options(flags);
    for (const std::string& fault : flags.without)
        line += " --without " + fault;
    for (const std::string& property : flags.watched)
        line += " --watch " + quoted_for_shell(property);
    for (const std::string& library : flags.libraries)
        line += " --link " + quoted_for_shell(library);
    if (!flags.steps.empty()) return line + " --steps " + quoted_for_shell(flags.steps);
    if (has_own_search) return line;
    return line +
           fmt::format(" --depth {} --runs {} --seed {}", effort.depth, effort.runs, effort.seed);
}

// --- the report

struct LabReport {
    lab::Arena arena = lab::Arena::partition;
    lab::Setup setup;
    std::vector<lab::Step> possible;
    bool has_rule = false;
    bool has_own_search = false;
    bool has_search_failed = false;  // The experiment's own search has returned false.
    std::vector<std::string> properties;
    lab::Coverage coverage;
    std::string command = {};
    std::vector<lab::Step> steps = {};     // the counter-example, or those of --steps
    std::optional<lab::Story> story = {};  // tells them
    std::string trace = {};                // its file, if it was written

    bool is_shortest() const { return std::ssize(story->steps) <= coverage.depth + 1; }

    bool is_failure() const { return (story && story->finding) || has_search_failed; }

    // A search or a list of steps that has never held an election says nothing about the rule.
    bool is_vacuous() const {
        return !is_failure() && (story ? story->election_step == 0 : coverage.elections == 0);
    }
};

std::string cluster_text(const LabReport& report) {
    if (report.arena == lab::Arena::quorum) return counted(unsigned(report.setup.nodes), "voter");
    return fmt::format("{} brokers and min.insync.replicas={}",
                       report.setup.nodes,
                       report.setup.min_isr);
}

std::vector<std::string_view> action_names(const LabReport& report) {
    std::vector<std::string_view> names;
    for (const lab::Step& step : report.possible) {
        if (names.empty() || names.back() != kind_of(step.action).name)
            names.push_back(kind_of(step.action).name);
    }
    return names;
}

// Says whether a shorter counter-example may exist, and how to find it.
std::string brevity_text(const LabReport& report) {
    if (report.is_shortest()) return "No run with fewer steps fails.\n";
    std::string out = "It was found at random and shrunk, so a shorter one may exist.\n";
    if (report.has_own_search)
        return out + "To look for the shortest, remove .search from my_experiment.\n";
    if (const int depth = report.coverage.depth; depth > 0)
        out += fmt::format("No run of up to {} fails. ", counted(unsigned(depth), "step"));
    if (report.coverage.has_too_many_states)
        return out + "To search deeper, leave out a fault with --without.\n";
    // The states multiply with each step, and faster in a quorum, so little more is within reach.
    const int reach = std::max(report.coverage.depth + (report.arena == lab::Arena::quorum ? 1 : 2),
                               default_lab_depth(report.arena, report.setup.nodes));
    const int needed = static_cast<int>(report.story->steps.size()) - 1;
    return out + fmt::format(
                     "Look for {} with --depth {};\n"
                     "each further step takes several times as long.\n",
                     needed <= reach ? "the shortest" : "a shorter one",
                     std::min(needed, reach));
}

std::string story_text(const LabReport& report, const LabFlags& flags) {
    const lab::Story& story = *report.story;
    std::string out = fmt::format("{} of {}, with {}.\n",
                                  story.finding ? "A counter-example" : "A run",
                                  counted(story.steps.size(), "step"),
                                  cluster_text(report));
    if (flags.steps.empty()) out += brevity_text(report);
    out += "\n" + text(story);
    if (!story.finding && !report.is_vacuous())
        out += "\nThese steps violate no property. Others may: search without --steps.\n";
    if (!report.trace.empty()) {
        out +=
            fmt::format("See it in the window: glasslog-gui {}\n", quoted_for_shell(report.trace));
    } else if (!story.finding && flags.trace.empty()) {
        out += "To see this run in the window, write it with --trace FILE.\n";
    }
    if (!flags.steps.empty()) return out;
    return out + fmt::format("Try these steps on another rule with:{} --steps {}\n",
                             setup_options(flags),
                             step_list(report.steps));
}

std::string coverage_text(const LabReport& report) {
    const lab::Coverage& coverage = report.coverage;
    std::string out = fmt::format("No counter-example, with {}.\n", cluster_text(report));
    if (coverage.depth > 0) {
        out += fmt::format("  exhaustive:  every run of up to {} ({} states)\n",
                           counted(unsigned(coverage.depth), "step"),
                           coverage.states);
    }
    if (coverage.has_too_many_states)
        out += "               (it has stopped early, at its limit of states)\n";
    out += fmt::format("  only random: {} {}\n",
                       counted(coverage.runs, "run"),
                       report.has_own_search ? "of your own search"
                                             : fmt::format("of {} steps", lab::random_steps_max));
    out += fmt::format("  steps:       {}\n", fmt::join(action_names(report), ", "));
    if (report.arena == lab::Arena::partition)
        out += "               (no faults beyond those that Kafka promises to survive)\n";
    out += fmt::format("  held:        {}\n", fmt::join(report.properties, ", "));
    if (report.has_rule) {
        out += fmt::format("  your rule:   gave {}, of which {} differ from {}'s\n",
                           counted(coverage.questions, "answer"),
                           coverage.deviations,
                           report.arena == lab::Arena::quorum ? "Raft" : "Kafka");
    }
    if (coverage.waits > 0)
        out += fmt::format("               (in {} of these, it waits although Kafka's elects)\n",
                           coverage.waits);
    out += "This is no proof: a run that was not tried may fail.\n";
    if (coverage.has_too_many_states) {
        out += "Search further with more --runs, or --without a fault.\n";
    } else if (!report.has_own_search) {
        out += "Search further with more --runs, a greater --depth, or --without a fault.\n";
    }
    return out + "'glasslog sim lab --help' explains the steps and properties.\n";
}

std::string lab_json(const LabReport& report) {
    const char* const without_violation = report.is_vacuous() ? "inconclusive" : "holds";
    Json json{{"verdict", report.is_failure() ? "violated" : without_violation},
              {"command", report.command},
              {"build", build_name()},
              {"has_rule", report.has_rule},
              {"nodes", report.setup.nodes},
              {"actions", action_names(report)},
              {"properties", report.properties},
              {"exhaustive_depth", report.coverage.depth},
              {"states", report.coverage.states},
              {"has_too_many_states", report.coverage.has_too_many_states},
              {"random_runs", report.coverage.runs},
              {"answers", report.coverage.questions},
              {"deviations", report.coverage.deviations},
              {"waits", report.coverage.waits}};
    if (!report.story) return to_line(json) + "\n";
    if (const auto& finding = report.story->finding) {
        json["property"] = finding->property->name;
        json["violation"] = finding->text;
        json["shortest"] = report.is_shortest();
    }
    json["step_list"] = step_list(report.steps);
    std::vector<lab::Step> skipped;
    for (const lab::Story::Skip& skip : report.story->skipped)
        skipped.push_back(skip.step);
    json["skipped"] = step_list(skipped);
    for (const lab::Story::Scene& scene : report.story->steps)
        json["steps"].push_back({{"text", scene.text}, {"state", scene.state}});
    json["election"] = report.story->election;
    json["trace"] = report.trace;
    return to_line(json) + "\n";
}

LabOutcome outcome_of_report(const LabReport& report, const LabFlags& flags) {
    LabOutcome outcome{.code = report.is_failure() ? ExitCode::failed : ExitCode::done};
    const bool is_own_failure = report.has_search_failed && !report.story;
    if (is_own_failure)
        outcome.complaint = "your search has returned false, although all of its runs have held";
    if (flags.is_json) {
        outcome.output = lab_json(report);
    } else if (report.story || (!report.is_vacuous() && !is_own_failure)) {
        if (!report.has_rule)
            outcome.output = "my_experiment sets no .choose_leader, so Kafka's rule is used.\n";
        outcome.output += report.story ? story_text(report, flags) : coverage_text(report);
        outcome.output += fmt::format("Build {} ran: {}\n", build_name(), report.command);
    }
    if (!report.is_vacuous()) return outcome;
    outcome.code = ExitCode::false_green;
    outcome.complaint =
        report.story
            ? "these steps hold no election, so nothing was tested; add a step that causes one"
            : "no run has held an election, so nothing was tested; allow more steps, runs or "
              "faults";
    return outcome;
}

// --- the work of the forked process

Expected<void, IoError> write_lab_trace(lab::Laboratory& laboratory,
                                        const LabReport& report,
                                        std::uint64_t seed,
                                        const std::string& path) {
    const auto sink = TRY(os::FileSink::create(path));
    const trace::TraceHeader header{seed, "glasslog sim lab " + build_name(), report.command};
    TRY(laboratory.tell(report.steps, sink.get(), header));
    return {};
}

Expected<LabOutcome, InputError> run_experiment(const LabFlags& flags,
                                                const ExperimentFile& file,
                                                lab::Probe& probe) {
    probe.call = lab::Probe::Call::loading;
    const lab::Experiment experiment = TRY(load_experiment(file));
    probe.call = lab::Probe::Call::none;
    ignore(os::remove_tree(file.directory), "this only tidies up early, in case of Ctrl-C");
    LabReport report{.arena = lab::arena_of(experiment)};
    report.setup = TRY(lab_setup(flags, report.arena));
    report.possible = lab::all_steps(experiment, report.setup);
    report.has_rule = experiment.choose_leader || experiment.grant_vote;
    report.has_own_search = experiment.search != nullptr;
    lab::Laboratory laboratory(experiment, report.setup, probe);
    report.properties = TRY(watched_in_lab(flags, laboratory.referee()));

    const lab::Effort effort = TRY(lab_effort(flags, experiment));
    report.command = lab_command_line(flags, effort, report.has_own_search);
    const bool is_search = flags.steps.empty();
    if (is_search) report.has_search_failed = !laboratory.search(effort);
    report.coverage = probe.coverage;
    report.steps =
        is_search ? laboratory.counter_example() : TRY(given_steps(flags, report.possible));
    if (!report.steps.empty()) report.story = *laboratory.tell(report.steps);
    const bool has_failure_vanished = is_search && report.story && !report.story->finding;
    if (!laboratory.referee().is_consistent() || has_failure_vanished) {
        return LabOutcome{.code = ExitCode::nondeterminism,
                          .complaint =
                              "your code has given different answers to the same "
                              "question; it must not use random numbers, the time, or "
                              "variables that it changes; a parameter RuleState& gives a rule a "
                              "clock and a memory"};
    }
    // A run that holds must not replace the counter-example in the default file.
    const bool is_traced = report.story && (report.story->finding || !flags.trace.empty());
    if (!is_traced) return outcome_of_report(report, flags);

    const std::string stem = std::filesystem::path(flags.file).stem();
    const std::string trace = flags.trace.empty() ? stem + ".trace" : flags.trace;
    const auto written = write_lab_trace(laboratory, report, effort.seed, trace);
    if (written) report.trace = trace;
    LabOutcome outcome = outcome_of_report(report, flags);
    if (!written) outcome.complaint = written.error().text() + "; name another file with --trace";
    return outcome;
}

// --- the command

ExitCode write_starter(const LabFlags& flags) {
    if (os::path_exists(flags.file))
        return complain(lab_path, flags.file + " exists already; choose another name");
    const std::string_view starter = flags.is_new_vote ? lab_vote_starter : lab_leader_starter;
    const auto written = os::write_file(flags.file, as_bytes(starter));
    if (!written) return complain(lab_path, written.error().text());
    fmt::print("wrote {0}; try its rule with: glasslog sim lab {0}\n", flags.file);
    return ExitCode::done;
}

LabOutcome compile_and_run(const LabFlags& flags, const ExperimentFile& file) {
    const auto refused = [](const InputError& error) {
        return LabOutcome{.code = ExitCode::unusable, .complaint = error.text()};
    };
    if (const auto compiled = compile_experiment(file); !compiled) return refused(compiled.error());
    return supervise_lab([&](lab::Probe& probe) {
        const auto outcome = run_experiment(flags, file, probe);
        return outcome ? *outcome : refused(outcome.error());
    });
}

ExitCode run_lab(const LabFlags& flags) {
    if (flags.prints_header) {
        fmt::print("{}", lab_header);
        return ExitCode::done;
    }
    if (flags.file.empty())
        return complain(lab_path, "name a C++ file; 'glasslog sim lab mine.cpp --new' writes one");
    if (flags.is_new || flags.is_new_vote) return write_starter(flags);
    if (const auto apart = check_output("--trace", flags.trace, {flags.file}); !apart)
        return complain(lab_path, apart.error());
    const auto directory = os::make_temporary_directory("glasslog-lab");
    if (!directory) return complain(lab_path, directory.error().text());
    const LabOutcome outcome = compile_and_run(flags, {flags.file, flags.libraries, *directory});
    ignore(os::remove_tree(*directory), "a leftover does not change the result");
    fmt::print("{}", outcome.output);
    if (!outcome.complaint.empty()) complain(lab_path, outcome.complaint);
    return outcome.code;
}

void add_lab_search_flags(CLI::App& command, LabFlags& flags) {
    command.add_option("--nodes N", flags.nodes, "Number of brokers, or of voters")
        ->capture_default_str()
        ->check(CLI::Range(2, lab::nodes_max));
    command.add_option("--min-isr N", flags.min_isr, "min.insync.replicas (default: 2)")
        ->check(CLI::Range(1, lab::nodes_max));
    command
        .add_option("--without FAULT",
                    flags.without,
                    "Leave out crash, cut-off or power-loss; in a quorum, reboot")
        ->one_value_each();
    command.add_option("--watch PROPERTY", flags.watched, "Check only this property")
        ->one_value_each();
    command
        .add_option("--depth N",
                    flags.depth,
                    "Try every run of up to N steps (default: as many as take a few seconds)")
        ->check(CLI::Range(0, lab::steps_max));
    command
        .add_option(
            "--runs N",
            flags.runs,
            fmt::format("Then try this many longer runs at random (default: {})", default_lab_runs))
        ->check(CLI::Range(0, lab_runs_max));
    command.add_option("--seed N", flags.seed, "Seed of the random runs (default: 1)")
        ->check(CLI::Range(0, INT64_MAX));
    command
        .add_option("--steps LIST",
                    flags.steps,
                    "Only run these steps, such as write:1,copy:2:1,crash:1")
        ->excludes("--depth")
        ->excludes("--runs")
        ->excludes("--seed");
}

std::string lab_glossary() {
    std::string out = "Steps, in which X and Y are nodes:\n";
    for (const lab::ActionKind& kind : lab::action_kinds) {
        const char* const peers = kind.parties == lab::Parties::survivors ? "X and Y" : "Y";
        out += fmt::format("  {:<12}{}\n",
                           kind.name,
                           fmt::format(fmt::runtime(kind.sentence), "X", peers, "a record"));
    }
    return out +
           "Properties:\n"
           "  leader-completeness     Every leader has all committed records.\n"
           "  partitions-available    There is a leader when all brokers are alive, or a\n"
           "                          majority with one that is in sync or eligible.\n"
           "  leader-is-live-replica  The rule returns the id of a live replica, or nobody.\n"
           "  eventual-leader         Any majority of the voters elects one of its members.\n"
           "A rule with a clock has a minute to elect, and only such a rule gets the step wait.\n";
}

}  // namespace

void add_lab_command(CLI::App& sim, Action& action) {
    CLI::App* const command =
        sim.add_subcommand("lab", "Search for a run that breaks your own election rule");
    auto flags = std::make_shared<LabFlags>();
    command->add_option("file", flags->file, "A C++ file with a rule and properties");
    auto* const is_new =
        command->add_flag("--new", flags->is_new, "Write the file, with a rule for a partition");
    command->add_flag("--new-vote", flags->is_new_vote, "Write the file, with a rule for Raft")
        ->excludes(is_new);
    command->add_flag("--header", flags->prints_header, "Print the header that the file includes");
    add_lab_search_flags(*command, *flags);
    command->add_option("--link LIBRARY", flags->libraries, "Link a library, such as rapidcheck")
        ->one_value_each();
    command->add_option("--trace FILE",
                        flags->trace,
                        "Write the run for the window (default: NAME.trace, if the run fails)");
    command->add_flag("--json", flags->is_json, "Print the result as a JSON object");
    command->footer(
        "The compiler in CXX, or else c++, builds the file. Its rule then chooses the\n"
        "leaders of the real controller, or grants the votes of the real Raft machines.\n" +
        lab_glossary() +
        "Examples:\n"
        "  glasslog sim lab mine.cpp --new\n"
        "  glasslog sim lab mine.cpp\n"
        "  glasslog sim lab mine.cpp --without power-loss --depth 7 --runs 50000\n"
        "  glasslog sim lab votes.cpp --new-vote\n"
        "  glasslog-gui mine.trace --stop 4 --press only-logs --export step4.svg\n"
        "Exit codes: 0 all properties hold, 1 one is violated, 2 the file does not\n"
        "compile, crashes or loops, 3 its answers vary, 4 no election was held.");
    command->callback([flags, &action] { action = [flags] { return run_lab(*flags); }; });
}

}  // namespace glasslog::cli
