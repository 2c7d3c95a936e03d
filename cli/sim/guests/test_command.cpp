// glasslog sim test: finds the failures of the user's own programs, without a scenario.

#include "cli/common/messages.hpp"
#include "cli/sim/explore/commands.hpp"
#include "cli/sim/explore/search.hpp"
#include "cli/sim/explore/shrinking.hpp"
#include "cli/sim/guests/test_plan.hpp"
#include "core/base/text/parse.hpp"
#include "core/base/text/printable.hpp"
#include "core/os/os_clock.hpp"
#include "core/os/process.hpp"
#include "core/os/trace/file_sink.hpp"
#include "sim/checkers/parse.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <memory>

namespace glasslog::cli {
namespace {

constexpr const char* test_command_name = "sim test";
constexpr const char* default_test_seeds = "100";
constexpr int rehearsals_max = 3;

// Each run uses half of the `chaos` lines, so that an early fault does not always hide a later one.
constexpr sim::Strategy test_strategy = sim::Strategy::swarm;

constexpr const char* test_footer =
    "The programs run unchanged, and reach the brokers at localhost:9092 or\n"
    "$KAFKA_BOOTSTRAP_SERVERS. They share files that last for one run. A run fails if a program\n"
    "fails, if a record is lost, repeated or skipped, or if a checker exits with an error.\n\n"
    "Examples:\n"
    "  glasslog sim test -- python3 shop.py\n"
    "  glasslog sim test --with 'python3 till.py' --check 'python3 audit.py' -- python3 "
    "billing.py\n"
    "  glasslog sim test --topic orders:3 --seeds 500 -- java -jar billing.jar\n"
    "  glasslog sim test --print -- node shop.js >shop.scenario\n"
    "Exit codes: 0 no failure, 1 a failure, 2 invalid input, 3 two runs of one seed differ,\n"
    "4 nothing was tested, 5 a program cannot be simulated, 130 interrupted.";

struct TestFlags {
    std::vector<std::string> words;
    std::vector<std::string> companions;
    std::vector<std::string> services;
    std::vector<std::string> checkers;
    std::vector<std::string> topics;
    std::vector<std::string> variables;
    int duration_seconds = 20;
    int shrink_seconds = 120;
    std::string out = "glasslog-failures";
    bool only_prints = false;
    TestPlan plan;
    SearchFlags search{.stops_at_failure = true, .has_brief_progress = true};
};

// How a test has ended.
struct TestOutcome {
    ExitCode code = ExitCode::done;
    std::string verdict;
    std::vector<std::string> story = {};
    std::uint64_t run_count = 0;
    std::size_t fault_count = 0;  // in the shrunk scenario
    bool is_shrunk = false;       // More time would hardly remove a further fault.
    std::string scenario_path = {};
    std::string trace_path = {};
};

Expected<void, InputError> add_programs(TestPlan& plan,
                                        const char* option,
                                        const std::vector<std::string>& commands,
                                        sim::GuestRole role) {
    for (const std::string& command : commands) {
        if (trim(command).empty() || printable_line(command) != command) {
            return Unexpected{InputError{option,
                                         "the command is empty, or has several lines",
                                         "one line",
                                         "put a longer program into a file"}};
        }
        plan.programs.push_back({command, role});
    }
    return {};
}

Expected<TestPlan, InputError> plan_of(const TestFlags& flags) {
    TestPlan plan = flags.plan;
    plan.duration_max = Duration::seconds(flags.duration_seconds);
    TRY(add_programs(plan, "COMMAND", {command_line_of(flags.words)}, sim::GuestRole::application));
    TRY(add_programs(plan, "--with", flags.companions, sim::GuestRole::application));
    TRY(add_programs(plan, "--service", flags.services, sim::GuestRole::service));
    TRY(add_programs(plan, "--check", flags.checkers, sim::GuestRole::checker));
    for (const std::string& topic : flags.topics) {
        const std::size_t colon = topic.find(':');
        const auto count =
            parse_number<std::int32_t>(colon == topic.npos ? "1" : topic.substr(colon + 1));
        if (!count || *count < 1 || !can_declare_topic(topic.substr(0, colon))) {
            return Unexpected{InputError{"--topic",
                                         fmt::format("'{}' is not a topic", topic),
                                         "NAME or NAME:PARTITIONS",
                                         "for example --topic orders:3"}};
        }
        plan.topics[topic.substr(0, colon)] = *count;
    }
    for (const std::string& variable : flags.variables) {
        const std::size_t equals = variable.find('=');
        const std::string name = variable.substr(0, equals);
        const std::string value =
            equals == variable.npos ? os::environment(name.c_str()) : variable.substr(equals + 1);
        const auto is_odd = [](unsigned char c) { return std::isalnum(c) == 0 && c != '_'; };
        if (name.empty() || std::isdigit(std::uint8_t(name[0])) != 0 ||
            std::ranges::any_of(name, is_odd))
            return Unexpected{InputError{"--env",
                                         fmt::format("'{}' is not a variable", name),
                                         "NAME or NAME=VALUE",
                                         {}}};
        if (equals == variable.npos && value.empty()) continue;
        if (value.find('"') != value.npos || printable_line(value) != value) {
            return Unexpected{
                InputError{"--env",
                           fmt::format("{} has a double quote, or several lines", name),
                           "a plain value",
                           "set it in a start script"}};
        }
        plan.environment.emplace_back(name, value);
    }
    return plan;
}

// The guests run in the working directory.
Expected<sim::Scenario, InputError> planned_scenario(const std::string& text) {
    sim::Scenario scenario = TRY(sim::parse_scenario(text, "the scenario of these options"));
    return admit_guests(std::move(scenario), {"scenario"}, GuestPolicy::allowed);
}

std::vector<std::string> last_lines_of(const sim::RunReport& report) {
    std::vector<std::string> lines;
    for (const sim::GuestSummary& guest : report.guests) {
        for (const std::string& line : guest.last_lines)
            lines.push_back(fmt::format("{} printed: {}", guest.name, line));
    }
    return lines;
}

// A run without faults must show that the programs exist, and that the first one uses Kafka.
std::optional<TestOutcome> objection_to(const sim::RunReport& rehearsal,
                                        const std::string& tested) {
    const auto outcome = [&](ExitCode code, std::string verdict) {
        return TestOutcome{code, std::move(verdict), last_lines_of(rehearsal)};
    };
    if (rehearsal.code == sim::RunCode::refused)
        return outcome(ExitCode::refused, rehearsal.verdict);
    for (const sim::GuestSummary& guest : rehearsal.guests) {
        // A shell exits with these if it cannot start a command.
        if (guest.own_exit_code == 126 || guest.own_exit_code == 127)
            return outcome(ExitCode::unusable,
                           fmt::format("the command of {} cannot be started", guest.name));
    }
    if (rehearsal.code == sim::RunCode::violated) return std::nullopt;
    for (const sim::GuestSummary& guest : rehearsal.guests) {
        if (guest.role != sim::GuestRole::application || guest.acked + guest.fetched > 0) continue;
        const std::string idleness = fmt::format(
            "{} has not written or read any record; {}",
            guest.name,
            guest.request_counts.empty()
                ? "does it connect to localhost:9092 or $KAFKA_BOOTSTRAP_SERVERS?"
            : guest.is_reader
                ? fmt::format(
                      "does a producer (--with) write to {}, and is auto.offset.reset earliest?",
                      fmt::join(guest.wanted_topics, ", "))
                : "does it ignore the errors of its producer?");
        if (guest.name == tested) return outcome(ExitCode::false_green, idleness);
        fmt::print(stderr, "warning: {}\n", idleness);
    }
    return std::nullopt;
}

class ProgramTest {
public:
    ProgramTest(const TestFlags& flags, TestPlan plan) : flags_(flags), plan_(std::move(plan)) {}

    // Returns nothing if it has only printed the scenario.
    Expected<std::optional<TestOutcome>, InputError> run() {
        fmt::print(stderr, "running without faults, to learn the topics and requests\n");
        sim::Scenario scenario = TRY(planned_scenario(survey_text(plan_)));
        Rehearsal rehearsal = rehearse(scenario);
        const sim::RunReport& report = rehearsal.report;
        for (int count = 0; count < rehearsals_max && report.code != sim::RunCode::refused;
             ++count) {
            if (!add_wanted_topics(plan_, report.guests) && count > 0) break;
            scenario = TRY(planned_scenario(rehearsal_text(plan_)));
            rehearsal = rehearse(scenario);
        }
        const std::string& tested = scenario.loads.front().client;
        stem_ = flags_.out + "/" + tested;
        if (auto objection = objection_to(report, tested)) return objection;
        if (report.code == sim::RunCode::violated) {
            fmt::print(stderr,
                       "it fails even without faults: {}\n",
                       printable_line(report.verdict));
            return std::optional(TRY(explain(scenario, 1)));
        }
        const std::string text = search_text(plan_, rehearsal);
        if (flags_.only_prints) {
            fmt::print("# Explore it with at least {} seeds, so that every line strikes.\n{}",
                       default_test_seeds,
                       text);
            return std::optional<TestOutcome>();
        }
        std::int64_t fetched = 0;
        for (const sim::GuestSummary& guest : report.guests)
            fetched += guest.role == sim::GuestRole::application ? guest.fetched : 0;
        fmt::print(stderr,
                   "it passes, with {} written and {} read; searching with faults\n",
                   counted(std::uint64_t(report.acked), "record"),
                   fetched);
        const sim::Scenario with_faults = TRY(planned_scenario(text));
        return std::optional(TRY(search(with_faults)));
    }

private:
    Expected<TestOutcome, InputError> search(const sim::Scenario& scenario) {
        SearchFlags flags = flags_.search;
        if (!flags.seeds && flags.minutes.empty()) flags.seeds = default_test_seeds;
        Summary summary;
        std::optional<ExitCode> stop;
        {
            HeldSignals signals;
            const Exploration exploration{{{stem_ + ".scenario", scenario}}, test_strategy};
            stop = run_search(test_command_name, flags, exploration, signals, summary);
        }
        const std::uint64_t count = summary.run_count();
        if (stop) return TestOutcome{*stop, "the search has stopped early", {}, count};
        const ExitCode code = summary.exit_code();
        if (code == ExitCode::refused || code == ExitCode::nondeterminism) {
            TRY(save({{scenario}, {}}));
            return TestOutcome{code, summary.obstacle(), {}, count};
        }
        if (code == ExitCode::failed) {
            const std::uint64_t seed = summary.first_failures().front().key.seed;
            return explain(*sim::vary(scenario, test_strategy, seed), count);
        }
        // Some lines strike in only a few runs, so a short search need not have used them all.
        if (summary.fault_count() == 0)
            return TestOutcome{ExitCode::false_green,
                               "no fault has struck; try more --seeds",
                               {},
                               count};
        return TestOutcome{ExitCode::done,
                           fmt::format("no failure in {} with {}",
                                       counted(count, "run"),
                                       counted(summary.fault_count(), "fault")),
                           {},
                           count};
    }

    // Shrinks the failing run. It is saved before that as well, because the user may interrupt it.
    Expected<TestOutcome, InputError> explain(const sim::Scenario& scenario,
                                              std::uint64_t run_count) {
        TRY(save({{scenario}, {}}));
        const bool has_faults = !scenario.chaos.empty();
        if (has_faults)
            fmt::print(stderr, "seed {} fails; shrinking {}.scenario\n", scenario.seed, stem_);
        const os::OsClock clock;
        const Instant deadline = clock.now() + Duration::seconds(flags_.shrink_seconds);
        const auto has_time = [&] { return has_faults && clock.now() < deadline; };
        const Duration cpu_time_max = Duration::seconds(flags_.search.run_seconds);
        const auto file = shrink_apart(scenario, has_time, cpu_time_max, FirstRun::unlimited);
        if (!file)
            return TestOutcome{ExitCode::nondeterminism,
                               "the failure has not happened again",
                               {},
                               run_count};
        TRY(save(*file));
        record_trace(file->shrunk.scenario);
        return TestOutcome{ExitCode::failed,
                           file->shrunk.failure.text,
                           file->story,
                           run_count,
                           file->shrunk.fault_count,
                           file->shrunk.is_minimal || file->shrunk.fault_count <= 1,
                           stem_ + ".scenario",
                           stem_ + ".trace"};
    }

    Expected<void, InputError> save(const ShrunkFile& file) const {
        const std::string path = stem_ + ".scenario";
        auto saved = os::make_directories(flags_.out);
        if (saved) saved = os::write_file(path, as_bytes(file.text_for(path)));
        if (saved) return {};
        return Unexpected{InputError{"--out", saved.error().text(), "a writable directory", {}}};
    }

    // The run may end its process, and has then left the trace up to that point.
    void record_trace(const sim::Scenario& scenario) const {
        const auto record = [&](std::uint64_t) {
            const auto sink = os::FileSink::create(stem_ + ".trace");
            if (!sink) return sink.error().text();
            sim::RunOptions options;
            options.sink = sink->get();
            sim::run_scenario(scenario, scenario.seed, std::move(options));
            return std::string();
        };
        const auto warn = [](const std::string& problem) {
            if (!problem.empty()) fmt::print(stderr, "warning: there is no trace: {}\n", problem);
        };
        const auto ran = run_jobs({.run = record, .take = [&](const JobResult& ended) {
                                       warn(ended.line.value_or(""));
                                   }});
        if (!ran) warn(ran.error().text());
    }

    const TestFlags& flags_;
    TestPlan plan_;
    std::string stem_;  // the path of the saved files, without an extension
};

const char* word_of_test(ExitCode code) {
    if (code == ExitCode::done) return "passed";
    if (code == ExitCode::failed) return "failed";
    if (code == ExitCode::unusable) return "invalid";
    if (code == ExitCode::refused) return "cannot be simulated";
    return code == ExitCode::nondeterminism ? "diverged" : "inconclusive";
}

std::string text_of_test(const TestOutcome& outcome) {
    std::string text;
    for (const std::string& line : outcome.story)
        text += line + "\n";
    text += fmt::format("{}{}: {}\n",
                        text.empty() ? "" : "\n",
                        word_of_test(outcome.code),
                        printable_line(outcome.verdict));
    if (outcome.scenario_path.empty()) return text;
    return text + fmt::format(
                      "  it takes {0}{3}\n"
                      "  repeat it:         glasslog sim run {1}\n"
                      "  see its causes:    glasslog-gui {2}\n"
                      "  watch its records: glasslog-gui --allow-guests {1}\n"
                      "  check a fix:       search again, as saved faults can miss a new program\n",
                      outcome.fault_count == 0 ? "no fault" : counted(outcome.fault_count, "fault"),
                      quoted_for_shell(outcome.scenario_path),
                      quoted_for_shell(outcome.trace_path),
                      outcome.is_shrunk ? "" : "; with more --shrink-seconds it may take fewer");
}

Json json_of_test(const TestOutcome& outcome) {
    Json json{{"code", static_cast<int>(outcome.code)},
              {"verdict", outcome.verdict},
              {"runs", outcome.run_count},
              {"story", outcome.story},
              {"text", text_of_test(outcome)}};
    if (outcome.scenario_path.empty()) return json;
    json.update({{"faults", outcome.fault_count},
                 {"scenario", outcome.scenario_path},
                 {"trace", outcome.trace_path}});
    return json;
}

ExitCode run_test(const TestFlags& flags) {
    auto plan = plan_of(flags);
    if (!plan) return complain(test_command_name, plan.error());
    if (const auto valid = check_search_flags(flags.search); !valid)
        return complain(test_command_name, valid.error());
    const auto outcome = ProgramTest(flags, std::move(*plan)).run();
    if (!outcome) return complain(test_command_name, outcome.error());
    if (!*outcome) return ExitCode::done;
    const bool is_json = flags.search.summary.is_json;
    fmt::print("{}", is_json ? to_line(json_of_test(**outcome)) + "\n" : text_of_test(**outcome));
    return (*outcome)->code;
}

void add_program_options(CLI::App& command, TestFlags& flags) {
    const auto add_list = [&](const char* name, std::vector<std::string>& list, const char* about) {
        command.add_option(name, list, about)->one_value_each();
    };
    command.add_option("command", flags.words, "The program to test and its arguments, after --")
        ->required();
    add_list("--with COMMAND",
             flags.companions,
             "A further program, which gets faults too; repeatable");
    add_list("--check COMMAND", flags.checkers, "A checker, which runs last and must exit with 0");
    add_list("--service COMMAND",
             flags.services,
             "A program without faults, such as Redis or a feeder");
    add_list("--topic NAME[:PARTITIONS]",
             flags.topics,
             "A topic (default: those that are used, with 1 partition)");
    add_list("--env NAME[=VALUE]",
             flags.variables,
             "A variable for all programs, which inherit hardly any");
    command.add_flag("--restart",
                     flags.plan.restarts_after_failure,
                     "Restart a program that exits with an error, as Kubernetes would");
    command.add_flag("--exactly-once",
                     flags.plan.demands_exactly_once,
                     "Fail if two records of a topic have the same key and value");
    command.add_flag(
        "--lenient",
        flags.plan.is_lenient,
        "Accept what the clients' settings allow, such as duplicates without idempotence");
}

}  // namespace

void add_test_command(CLI::App& sim, Action& action) {
    CLI::App* command =
        sim.add_subcommand("test", "Search for failures of your own Kafka programs");
    auto flags = std::make_shared<TestFlags>();
    add_program_options(*command, *flags);
    command
        ->add_option("--duration S",
                     flags->duration_seconds,
                     "Simulated seconds with faults, at most (default: 20)")
        ->check(CLI::Range(1, 86'400));
    add_effort_options(*command,
                       flags->search,
                       "Runs with faults (default: 100; no limit with --minutes)");
    command
        ->add_option("--shrink-seconds S",
                     flags->shrink_seconds,
                     "Time for shrinking a failure (default: 120)")
        ->check(CLI::Range(0, 86'400));
    command->add_option(
        "--out DIR",
        flags->out,
        "Save the last failure of each program in DIR (default: glasslog-failures)");
    command->add_flag("--print",
                      flags->only_prints,
                      "Only print the scenario, for glasslog sim explore");
    command->add_flag("--json", flags->search.summary.is_json, "Print the result as JSON")
        ->excludes("--print");
    command->footer(test_footer);
    command->callback([flags, &action] { action = [flags] { return run_test(*flags); }; });
}

}  // namespace glasslog::cli
