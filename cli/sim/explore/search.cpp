#include "cli/sim/explore/search.hpp"

#include "cli/common/messages.hpp"
#include "cli/sim/campaign.hpp"
#include "cli/sim/explore/commands.hpp"
#include "core/base/text/parse.hpp"
#include "core/os/os_clock.hpp"
#include "core/os/os_random.hpp"
#include "core/os/process.hpp"
#include "sim/language/parser/token_reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <unistd.h>

namespace glasslog::cli {
namespace {

// Rewrites one line on a terminal, and otherwise prints a line every ten seconds.
class ProgressLine {
public:
    // `brief_total` is the number of runs in a brief line, or 0 for a full one.
    ProgressLine(const Summary& summary, std::uint64_t brief_total)
        : summary_(summary), brief_total_(brief_total), count_before_(summary.run_count()) {}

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
            brief_total_ > 0
                ? brief_line()
                : fmt::format("{:.1f} seeds/s, {}",
                              count * 1'000 / static_cast<double>(shown_at_.milliseconds()),
                              summary_.progress());
        // A line that is wider than the terminal must not wrap.
        if (is_terminal_) return fmt::print(stderr, "\r\033[K\033[?7l{}\033[?7h", line);
        fmt::print(stderr, "{}\n", line);
    }

private:
    std::string brief_line() const {
        const std::uint64_t count = summary_.run_count();
        if (brief_total_ >= std::uint64_t{searched_seeds_max}) return counted(count, "run");
        const std::string runs = fmt::format("{} of {} runs", count, brief_total_);
        if (count == 0) return runs;
        const std::uint64_t each_ms = std::uint64_t(shown_at_.milliseconds()) / count;
        return fmt::format("{}, about {} s left", runs, each_ms * (brief_total_ - count) / 1'000);
    }

    const Summary& summary_;
    std::uint64_t brief_total_;
    std::uint64_t count_before_;
    os::OsClock clock_;
    Instant begin_ = clock_.now();
    Duration shown_at_;
    bool is_terminal_ = isatty(STDERR_FILENO) != 0;
};

// Adds the earlier results of these scenarios and this build, and returns a new file for more.
Expected<os::Descriptor, IoError> resume(const std::string& directory,
                                         const Exploration& exploration,
                                         Summary& summary) {
    TRY(os::make_directories(directory));
    const std::string build = build_name();
    const std::vector<std::string> hashes = scenario_hashes(exploration);
    std::uint64_t other_count = 0;
    TRY(read_results(directory, [&](const RunResult& result) {
        const bool is_own =
            result.key.build == build && std::ranges::count(hashes, result.key.scenario_hash) > 0;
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

// Without a text there is no limit.
Expected<Duration, InputError> parse_minutes(const std::string& text) {
    if (text.empty()) return Duration::max();
    const std::int64_t thousandths = sim::to_thousandths(text).value_or(0);
    if (thousandths >= 1 && thousandths <= 1'000'000'000)
        return Duration::milliseconds(60 * thousandths);
    return Unexpected{InputError{"--minutes",
                                 fmt::format("'{}' is not a time in minutes", text),
                                 "a number from 0.001 to 1000000",
                                 {}}};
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

Expected<void, InputError> apply_seeds(const SearchFlags& flags, Exploration& exploration) {
    const bool is_exhaustive =
        !exploration.recipe && exploration.strategy == sim::Strategy::exhaustive;
    if (!flags.seeds && !flags.minutes.empty() && !is_exhaustive) {
        // A search draws its range, so that it does not repeat the seeds of an earlier one.
        constexpr std::uint64_t range_count = 1'000'000;
        const std::uint64_t range = 1 + os::OsRandom().draw("seeds", "") % range_count;
        exploration.first_seed = range * searched_seeds_max + 1;
        exploration.seed_count = searched_seeds_max;
        exploration.is_limited_by_time = true;
        exploration.request.minutes = flags.minutes;
    }
    if (!flags.seeds) return {};
    const sim::SeedRange seeds = TRY(sim::parse_seeds(*flags.seeds));
    if (seeds.first == 0 || seeds.last > std::uint64_t{INT64_MAX} ||
        seeds.last - seeds.first >= std::uint64_t{searched_seeds_max}) {
        return Unexpected{
            InputError{"--seeds",
                       fmt::format("'{}' is out of range", *flags.seeds),
                       fmt::format("at most {} seeds, from 1 to {}", searched_seeds_max, INT64_MAX),
                       {}}};
    }
    exploration.first_seed = seeds.first;
    exploration.seed_count = seeds.last - seeds.first + 1;
    exploration.request.seed_count = exploration.seed_count;
    return {};
}

Expected<void, InputError> apply_search_flags(const SearchFlags& flags, Exploration& exploration) {
    TRY(apply_seeds(flags, exploration));
    exploration.part = TRY(parse_part(flags.part));
    exploration.job_count = flags.job_count;
    exploration.cpu_time_max = Duration::seconds(flags.run_seconds);
    return {};
}

}  // namespace

void add_summary_flags(CLI::App& command, SummaryFlags& flags) {
    add_properties_flag(command, flags.lists_properties);
    command.add_flag("--json", flags.is_json, "Print the summary as JSON");
}

void add_jobs_option(CLI::App& command, int& job_count) {
    command.add_option("--jobs N", job_count, "Parallel processes (default: 2)")
        ->check(CLI::Range(1, 256));
}

void add_effort_options(CLI::App& command, SearchFlags& flags, const std::string& about_seeds) {
    command.add_option("--seeds N|A..B", flags.seeds, about_seeds);
    command.add_option("--minutes M", flags.minutes, "Stop after this time, such as 0.5 or 60");
    add_jobs_option(command, flags.job_count);
    command
        .add_option("--run-seconds S",
                    flags.run_seconds,
                    fmt::format("A run that computes for longer has failed (default: {})",
                                flags.run_seconds))
        ->check(CLI::Range(1, 3'000));
}

void add_search_options(CLI::App& command, SearchFlags& flags, const std::string& about_seeds) {
    add_effort_options(command, flags, about_seeds);
    command.add_option("--part I/N", flags.part, "Run only part I of N, for one of N machines");
    command.add_option("--out DIR",
                       flags.out,
                       "Store the results in DIR, and skip the runs that it has");
    command.add_flag("--first-failure", flags.stops_at_failure, "Stop at the first failure");
    add_summary_flags(command, flags.summary);
}

Expected<void, InputError> check_search_flags(const SearchFlags& flags) {
    Exploration unused;
    TRY(parse_minutes(flags.minutes));
    return apply_search_flags(flags, unused);
}

std::optional<ExitCode> run_search(const char* command,
                                   const SearchFlags& flags,
                                   Exploration exploration,
                                   HeldSignals& signals,
                                   Summary& summary) {
    if (const auto applied = apply_search_flags(flags, exploration); !applied)
        return complain(command, applied.error());
    const auto time_limit = parse_minutes(flags.minutes);
    if (!time_limit) return complain(command, time_limit.error());
    if (exploration.is_limited_by_time)
        fmt::print(stderr, "the seeds begin at {}\n", exploration.first_seed);
    os::Descriptor file;
    if (!flags.out.empty()) {
        auto resumed = resume(flags.out, exploration, summary);
        if (!resumed) return complain(command, "--out: " + resumed.error().text());
        file = std::move(*resumed);
    }
    Expected<void, IoError> outcome;
    {
        ProgressLine progress(summary, flags.has_brief_progress ? exploration.seed_count : 0);
        bool is_over = false;
        exploration.on_result = [&](const RunResult& result) {
            is_over |= (result.failure && flags.stops_at_failure) || result.is_diverged ||
                       !result.refusal.empty();
            if (file && outcome)
                outcome = os::write_all(file.get(), as_bytes(line_of(result) + "\n"));
        };
        exploration.may_continue = [&] {
            progress.update();
            if (progress.elapsed() >= *time_limit) return false;
            return outcome && !signals.has_arrived() && !is_over;
        };
        if (auto explored = explore(exploration, summary); !explored) outcome = explored;
    }
    if (outcome) return signals.has_arrived() ? std::optional(ExitCode::interrupted) : std::nullopt;
    fmt::print(stderr, "glasslog {}: stopped early: {}\n", command, outcome.error().text());
    return ExitCode::internal;
}

ExitCode print_summary(const Summary& summary, SummaryFlags flags) {
    const sim::Detail detail = flags.lists_properties ? sim::Detail::full : sim::Detail::brief;
    fmt::print("{}", flags.is_json ? to_line(summary.json()) + "\n" : summary.text(detail));
    return summary.exit_code();
}

}  // namespace glasslog::cli
