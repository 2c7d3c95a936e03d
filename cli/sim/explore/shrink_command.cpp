// glasslog sim shrink: makes a failing run a small scenario, with the story of its failure.

#include "cli/sim/course/course.hpp"
#include "cli/sim/explore/commands.hpp"
#include "cli/sim/explore/explorer.hpp"
#include "cli/sim/workers.hpp"
#include "core/base/text/parse.hpp"
#include "core/os/os_clock.hpp"
#include "sim/search/shrink.hpp"
#include "sim/search/story.hpp"

#include <fmt/format.h>

#include <memory>
#include <unistd.h>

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

// Runs `work` in another process, which a failed assertion may end. The result is empty if
// `has_time` has stopped it.
JobResult run_apart(const std::function<Json()>& work, const std::function<bool()>& has_time = {}) {
    JobResult result;
    const auto ran = run_jobs({.run = [&](std::uint64_t) { return to_line(work()); },
                               .take = [&](JobResult ended) { result = std::move(ended); },
                               .may_continue = has_time});
    if (!ran) result.status = ran.error().text();
    return result;
}

// The faults are written one by one, so that those before an abort are known.
sim::Trial trial_apart(const sim::Scenario& scenario, const std::function<bool()>& has_time) {
    const auto work = [&] {
        const sim::Trial trial = sim::run_trial(scenario, [](const std::string& line) {
            fmt::print(stderr, "{}", line);
        });
        Json json{{"other_problems", trial.other_problem_count}};
        if (!trial.failure) return json;
        json.update({{"name", trial.failure->name},
                     {"text", trial.failure->text},
                     {"client", trial.failure->affected.client},
                     {"partition", trial.failure->affected.partition}});
        if (trial.failure->at) json["at"] = trial.failure->at->nanoseconds();
        return json;
    };
    const JobResult result = run_apart(work, has_time);
    sim::Trial trial;
    if (!result.line && result.status.empty()) return trial;
    for (const std::string_view line : split_list(result.errors, '\n')) {
        if (line.starts_with("chaos ")) trial.faults += fmt::format("{}\n", line);
    }
    if (!result.line) {
        trial.failure = sim::abort_failure(result.errors, result.status);
        return trial;
    }
    const Json json = Json::parse(*result.line);
    json["other_problems"].get_to(trial.other_problem_count);
    if (json.contains("name")) {
        trial.failure = {json["name"], json["text"], std::nullopt};
        json["client"].get_to(trial.failure->affected.client);
        json["partition"].get_to(trial.failure->affected.partition);
    }
    if (json.contains("at")) trial.failure->at = Instant::from_nanoseconds(json["at"]);
    return trial;
}

std::vector<std::string> story_apart(const sim::Shrunk& shrunk) {
    const JobResult result = run_apart([&] {
        trace::Timeline timeline;
        ignore(timeline.append(record_run(shrunk.scenario).events), "it has at most events_max");
        return Json(sim::story_of(timeline));
    });
    std::vector<std::string> story;
    if (result.line) Json::parse(*result.line).get_to(story);
    if (story.empty())
        story.push_back(fmt::format("{}: {}", shrunk.failure.name, shrunk.failure.text));
    return story;
}

std::string file_of(const sim::Shrunk& shrunk, const std::vector<std::string>& story) {
    std::string text;
    for (const std::string& line : story)
        text += fmt::format("# {}\n", line);
    return text + "\n" + print(shrunk.scenario);
}

void print_outcome(const ShrinkFlags& flags, const sim::Shrunk& shrunk, Duration elapsed) {
    const std::size_t count = sim::fault_count(shrunk.scenario);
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
    auto scenario = read_run(flags.file, flags.strategy, flags.seed, flags.extensions);
    if (!scenario) return complain("sim shrink", scenario.error());
    const os::OsClock clock;
    const Instant begin = clock.now();
    const bool is_terminal = isatty(STDERR_FILENO) != 0;
    const auto has_time = [&] { return clock.now() - begin < Duration::seconds(flags.seconds); };
    const auto may_continue = [&](const sim::Scenario& best, std::int64_t run_count) {
        if (is_terminal)
            fmt::print(stderr,
                       "\r\033[K{} runs, {} faults left",
                       run_count,
                       sim::fault_count(best));
        return has_time();
    };
    const auto run = [&](const sim::Scenario& one) { return trial_apart(one, has_time); };
    auto shrunk = sim::shrink(*scenario, {run, may_continue});
    if (is_terminal) fmt::print(stderr, "\r\033[K");
    if (!shrunk && !has_time())
        return complain("sim shrink", "--seconds: the time was over before the first run ended");
    if (!shrunk) {
        fmt::print(
            stderr,
            "glasslog sim shrink: this run does not fail; find one with glasslog sim explore "
            "{}, and give its --strategy and --seed\n",
            flags.file);
        return ExitCode::failed;
    }
    shrunk->is_minimal &= has_time();
    const std::vector<std::string> story = story_apart(*shrunk);
    const std::string text = file_of(*shrunk, story);
    if (!flags.is_json || flags.out != "-") {
        const auto written = write_output(flags.out, text);
        if (!written) return complain("sim shrink", "--out: " + written.error().text());
    }
    if (flags.is_json) {
        fmt::print("{}\n",
                   to_line({{"failure", shrunk->failure.name},
                            {"faults_before", shrunk->fault_count_before},
                            {"faults", sim::fault_count(shrunk->scenario)},
                            {"is_minimal", shrunk->is_minimal},
                            {"runs", shrunk->run_count},
                            {"ms", (clock.now() - begin).milliseconds()},
                            {"story", story},
                            {"scenario", text}}));
        return ExitCode::done;
    }
    for (const std::string& line : flags.out == "-" ? std::vector<std::string>() : story)
        fmt::print("{}\n", line);
    std::fflush(stdout);
    print_outcome(flags, *shrunk, clock.now() - begin);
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
