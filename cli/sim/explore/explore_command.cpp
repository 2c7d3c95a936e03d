// glasslog sim explore: searches for failing runs. glasslog sim report: merges their results.

#include "cli/sim/explore/commands.hpp"
#include "cli/sim/explore/explorer.hpp"
#include "cli/sim/scenario_file.hpp"
#include "core/base/text/parse.hpp"
#include "core/os/os_clock.hpp"

#include <fmt/format.h>

#include <csignal>
#include <filesystem>
#include <memory>
#include <unistd.h>

namespace glasslog::cli {
namespace {

constexpr std::int64_t explored_seeds_max = 1'000'000'000;

struct SummaryFlags {
    bool is_json = false;
    bool lists_properties = false;
};

struct ExploreFlags {
    std::string path;
    std::optional<std::uint64_t> seed_count;
    std::uint64_t first_seed = 1;
    std::optional<int> minutes;
    int job_count = 2;
    std::string strategy = "portfolio";
    std::string part = "1/1";
    std::string out;
    bool stops_at_failure = false;
    SummaryFlags summary;
    sim::Extensions extensions;
};

// Reads one file, or all scenarios with random faults in a directory and below it.
Expected<std::vector<NamedScenario>, InputError> read_explored(const std::string& path) {
    namespace fs = std::filesystem;
    std::error_code error;
    if (!fs::is_directory(path, error))
        return std::vector{NamedScenario{path, TRY(read_scenario(path))}};
    std::set<std::string> files;
    for (fs::recursive_directory_iterator at(path, error), end; at != end; at.increment(error)) {
        if (at->path().extension() == ".scenario") files.insert(at->path().string());
    }
    if (error) return Unexpected{InputError{path, error.message(), "a readable directory", {}}};
    std::vector<NamedScenario> scenarios;
    for (const std::string& file : files) {
        sim::Scenario scenario = TRY(read_scenario(file));
        if (!scenario.chaos.empty()) scenarios.push_back({file, std::move(scenario)});
    }
    if (!scenarios.empty()) return scenarios;
    return Unexpected{InputError{path,
                                 "no scenario in this directory has random faults",
                                 "files *.scenario with a chaos line",
                                 "docs/explanation/simulation.md has an example"}};
}

Expected<Part, InputError> parse_part(std::string_view text) {
    const std::size_t slash = std::min(text.find('/'), text.size());
    const auto number = parse_number<std::uint32_t>(text.substr(0, slash));
    const auto count = parse_number<std::uint32_t>(text.substr(std::min(slash + 1, text.size())));
    if (number && count && *number >= 1 && *number <= *count) return Part{*number, *count};
    return Unexpected{InputError{"--part",
                                 fmt::format("'{}' is not a part", text),
                                 "I/N with I from 1 to N",
                                 "for example --part 2/5"}};
}

// Rewrites one line on a terminal, and otherwise prints a line every ten seconds.
class ProgressLine {
public:
    explicit ProgressLine(const Summary& summary)
        : summary_(summary), count_before_(summary.run_count()) {}

    ~ProgressLine() {
        if (is_terminal_) fmt::print(stderr, "\r\033[K");
    }

    Duration elapsed() const { return clock_.now() - begin_; }

    void update() {
        const Duration interval =
            is_terminal_ ? Duration::milliseconds(250) : Duration::seconds(10);
        if (elapsed() - shown_at_ < interval) return;
        shown_at_ = elapsed();
        const auto count = static_cast<double>(summary_.run_count() - count_before_);
        const std::string line =
            fmt::format("{:.1f} seeds/s, {}",
                        count * 1'000 / static_cast<double>(shown_at_.milliseconds()),
                        summary_.progress());
        // A line that is wider than the terminal must not wrap.
        if (is_terminal_) return fmt::print(stderr, "\r\033[K\033[?7l{}\033[?7h", line);
        fmt::print(stderr, "{}\n", line);
    }

private:
    const Summary& summary_;
    std::uint64_t count_before_;
    os::OsClock clock_;
    Instant begin_ = clock_.now();
    Duration shown_at_;
    bool is_terminal_ = isatty(STDERR_FILENO) != 0;
};

// While it exists, SIGINT and SIGTERM wait, so that the summary is printed.
class HeldSignals {
public:
    HeldSignals() {
        sigemptyset(&held_);
        sigaddset(&held_, SIGINT);
        sigaddset(&held_, SIGTERM);
        sigprocmask(SIG_BLOCK, &held_, nullptr);
    }

    ~HeldSignals() { sigprocmask(SIG_UNBLOCK, &held_, nullptr); }

    bool has_arrived() {
        const timespec at_once{};
        has_arrived_ |= sigtimedwait(&held_, nullptr, &at_once) > 0;
        return has_arrived_;
    }

private:
    sigset_t held_{};
    bool has_arrived_ = false;
};

// Adds the earlier results of these scenarios and this build, and returns a new file for more.
Expected<os::Descriptor, IoError> resume(const std::string& directory,
                                         const Exploration& exploration,
                                         Summary& summary) {
    TRY(os::make_directories(directory));
    const std::string build = build_name();
    std::set<std::string> hashes;
    for (const NamedScenario& one : exploration.scenarios)
        hashes.insert(scenario_hash(one.scenario));
    std::uint64_t other_count = 0;
    TRY(read_results(directory, [&](const RunResult& result) {
        const bool is_own = result.key.build == build && hashes.contains(result.key.scenario_hash);
        if (is_own) summary.add(result);
        other_count += is_own ? 0U : 1U;
    }));
    if (summary.run_count() + other_count > 0) {
        fmt::print(stderr,
                   "{} has {} earlier runs, and {} of other builds or scenarios\n",
                   directory,
                   summary.run_count(),
                   other_count);
    }
    return os::create_file(fmt::format("{}/part-{}-of-{}-{}-{}.jsonl",
                                       directory,
                                       exploration.part.number,
                                       exploration.part.count,
                                       os::OsClock().wall().milliseconds(),
                                       getpid()));
}

ExitCode print_summary(const Summary& summary, SummaryFlags flags) {
    const sim::Detail detail = flags.lists_properties ? sim::Detail::full : sim::Detail::brief;
    fmt::print("{}", flags.is_json ? to_line(summary.json()) + "\n" : summary.text(detail));
    return summary.exit_code();
}

Expected<Exploration, InputError> exploration_of(const ExploreFlags& flags) {
    Exploration exploration;
    exploration.scenarios = TRY(read_explored(flags.path));
    for (auto& [path, scenario] : exploration.scenarios)
        scenario = TRY(with_extensions(std::move(scenario), flags.extensions, path));
    exploration.strategy = *sim::find_strategy(flags.strategy);
    exploration.first_seed = flags.first_seed;
    const bool is_endless = flags.minutes || exploration.strategy == sim::Strategy::exhaustive;
    exploration.seed_count =
        flags.seed_count.value_or(is_endless ? explored_seeds_max : exploration.seed_count);
    exploration.part = TRY(parse_part(flags.part));
    exploration.job_count = flags.job_count;
    const sim::Scenario& first = exploration.scenarios.front().scenario;
    if (first.chaos.empty() && first.uses.empty())
        fmt::print(stderr, "{} has no chaos line, so only its timing varies\n", flags.path);
    return exploration;
}

ExitCode run_explore(const ExploreFlags& flags) {
    auto exploration = exploration_of(flags);
    if (!exploration) return complain("sim explore", exploration.error());
    Summary summary;
    os::Descriptor file;
    if (!flags.out.empty()) {
        auto resumed = resume(flags.out, *exploration, summary);
        if (!resumed) return complain("sim explore", "--out: " + resumed.error().text());
        file = std::move(*resumed);
    }
    HeldSignals signals;
    Expected<void, IoError> outcome;
    {
        ProgressLine progress(summary);
        bool has_failure = false;
        exploration->on_result = [&](const RunResult& result) {
            has_failure |= result.failure.has_value();
            if (file && outcome)
                outcome = os::write_all(file.get(), as_bytes(line_of(result) + "\n"));
        };
        exploration->may_continue = [&] {
            progress.update();
            if (flags.minutes && progress.elapsed() >= Duration::seconds(60) * *flags.minutes)
                return false;
            return outcome && !signals.has_arrived() && !(has_failure && flags.stops_at_failure);
        };
        if (auto explored = explore(*exploration, summary); !explored) outcome = explored;
    }
    const ExitCode code = print_summary(summary, flags.summary);
    if (outcome) return signals.has_arrived() ? ExitCode::interrupted : code;
    fmt::print(stderr, "glasslog sim explore: stopped early: {}\n", outcome.error().text());
    return ExitCode::internal;
}

// The names of the files show into how many parts a campaign was split.
void report_missing_parts(const std::vector<std::string>& directories) {
    std::map<std::uint64_t, std::set<std::uint64_t>> numbers;  // by the count of parts
    for (const std::string& directory : directories) {
        std::error_code error;
        std::filesystem::recursive_directory_iterator at(directory, error);
        for (; !error && at != std::filesystem::end(at); at.increment(error)) {
            const std::string name = at->path().filename();
            const std::vector<std::string_view> words = split_list(name, '-');
            if (words.size() < 4 || words[0] != "part") continue;
            const auto part = parse_part(fmt::format("{}/{}", words[1], words[3]));
            if (part) numbers[part->count].insert(part->number);
        }
    }
    for (const auto& [count, present] : numbers) {
        if (present.size() < count)
            fmt::print(stderr, "only {} of {} parts are here\n", present.size(), count);
    }
}

ExitCode run_report(const std::vector<std::string>& directories, SummaryFlags flags) {
    Summary summary;
    for (const std::string& directory : directories) {
        const auto invalid =
            read_results(directory, [&](const RunResult& one) { summary.add(one); });
        if (!invalid) return complain("sim report", invalid.error().text());
        if (*invalid > 0)
            fmt::print(stderr, "{}: {} invalid lines are ignored\n", directory, *invalid);
    }
    report_missing_parts(directories);
    if (summary.run_count() > 0) return print_summary(summary, flags);
    return complain("sim report",
                    "there are no results; glasslog sim explore --out DIR writes them");
}

void add_summary_flags(CLI::App& command, SummaryFlags& flags) {
    add_properties_flag(command, flags.lists_properties);
    command.add_flag("--json", flags.is_json, "Print the summary as JSON");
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
    command
        ->add_option(
            "--seeds N",
            flags->seed_count,
            "Seeds of each scenario (default: 1000; no limit with --minutes or exhaustive)")
        ->check(CLI::Range(1, explored_seeds_max));
    command
        ->add_option("--first-seed N", flags->first_seed, "The first of these seeds (default: 1)")
        ->check(CLI::Range(1, INT64_MAX - explored_seeds_max));
    command->add_option("--minutes M", flags->minutes, "Stop after this time")
        ->check(CLI::Range(1, 1'000'000));
    command->add_option("--jobs J", flags->job_count, "Parallel processes (default: 2)")
        ->check(CLI::Range(1, 256));
    add_strategy_option(*command,
                        flags->strategy,
                        "portfolio (default), uniform, swarm, paired, triggered, priority, "
                        "random-order or exhaustive");
    command->add_option("--part I/N", flags->part, "Run only part I of N, for one of N machines");
    command->add_option("--out DIR",
                        flags->out,
                        "Store the results in DIR, and skip the runs that it has");
    command->add_flag("--first-failure", flags->stops_at_failure, "Stop at the first failure");
    add_summary_flags(*command, flags->summary);
    command->footer(
        "Examples:\n"
        "  glasslog sim explore my.scenario --seeds 200\n"
        "  glasslog sim explore scenarios/regressions --minutes 60 --out results\n"
        "  glasslog sim explore my.scenario --seeds 100000 --part 2/5 --out results\n"
        "Exit codes: 0 no failure, 1 a failure, 2 invalid input, 4 no run has tested a fault,\n"
        "a chaos line, a named property or a sometimes mark, 130 interrupted.");
    command->callback([flags, &action] { action = [flags] { return run_explore(*flags); }; });
}

void add_report_command(CLI::App& sim, Action& action) {
    CLI::App* command = sim.add_subcommand("report", "Merge and summarize the results of explore");
    auto directories = std::make_shared<std::vector<std::string>>();
    auto flags = std::make_shared<SummaryFlags>();
    command->add_option("directories", *directories, "Directories of glasslog sim explore --out")
        ->required();
    add_summary_flags(*command, *flags);
    command->footer(
        "Example: glasslog sim report results other-machine/results\n"
        "Exit codes: those of glasslog sim explore; 3 two results of one run differ.");
    command->callback([=, &action] { action = [=] { return run_report(*directories, *flags); }; });
}

}  // namespace glasslog::cli
