#include "cli/sim/explore/failure_files.hpp"

#include "cli/sim/explore/shrinking.hpp"
#include "core/base/text/printable.hpp"
#include "core/os/os_clock.hpp"
#include "core/os/process.hpp"

#include <fmt/format.h>

#include <cctype>

namespace glasslog::cli {
namespace {

constexpr std::size_t failure_name_bytes_max = 60;

// Returns the whole scenario if there is no time to shrink it.
std::string failure_file_text(const ShrinkEffort& effort,
                              const sim::Scenario& scenario,
                              const sim::Failure& failure,
                              const std::string& path) {
    const os::OsClock clock;
    const Instant deadline = clock.now() + Duration::seconds(effort.seconds);
    const auto has_time = [&] { return clock.now() < deadline; };
    const Duration cpu_time_max = Duration::seconds(effort.run_seconds);
    const auto file = has_time() ? shrink_apart(scenario, has_time, cpu_time_max) : std::nullopt;
    if (file && file->shrunk.is_minimal) return file->text_for(path);
    const ShrunkFile whole{{scenario}, {printable_line(failure.name)}};
    return "# The time was too short; `glasslog sim shrink` can make this smaller.\n" +
           file.value_or(whole).text_for(path);
}

}  // namespace

void add_shrink_seconds_option(CLI::App& command, int& seconds) {
    command
        .add_option("--shrink-seconds S", seconds, "Time for each kind of failure (default: 60)")
        ->check(CLI::Range(0, 3'000));
}

std::string failure_path(const std::string& directory, const RunResult& run) {
    std::string name;
    for (const char c : run.failure->name.substr(0, failure_name_bytes_max) + " ") {
        if (std::isalnum(static_cast<unsigned char>(c)) != 0) {
            name += c;
        } else if (!name.empty() && name.back() != '-') {
            name += '-';
        }
    }
    return fmt::format("{}/{}seed-{}.scenario", directory, name, run.key.seed);
}

// The kinds of failures are shrunk in parallel.
void write_failures(const std::string& directory,
                    const ScenarioOfRun& scenario_of,
                    const ShrinkEffort& effort,
                    HeldSignals& signals,
                    Summary& summary) {
    std::vector<std::pair<RunResult, sim::Scenario>> runs;
    for (RunResult& run : summary.first_failures()) {
        if (summary.has_file(run.failure->name) || !run.direct.empty()) continue;
        if (auto scenario = scenario_of(run)) {
            runs.emplace_back(std::move(run), std::move(*scenario));
        } else {
            fmt::print(stderr,
                       "{} is not shrunk: {}\n",
                       printable_line(run.failure->name),
                       scenario.error().text());
        }
    }
    if (runs.empty()) return;
    if (effort.seconds > 0)
        fmt::print(stderr, "shrinking each kind of failure for at most {} s\n", effort.seconds);
    const auto shrink = [&](std::uint64_t job) {
        const auto& [run, scenario] = runs[job];
        return to_line(
            Json(failure_file_text(effort, scenario, *run.failure, failure_path(directory, run))));
    };
    Expected<void, IoError> written = os::make_directories(directory);
    std::size_t count = 0;
    const auto write = [&](const JobResult& ended) {
        const Json text = Json::parse(ended.line.value_or("null"));
        if (!text.is_string() || !written) return;
        const RunResult& run = runs[ended.job].first;
        const std::string path = failure_path(directory, run);
        written = os::write_file(path, as_bytes(text.get_ref<const std::string&>()));
        if (!written) return;
        summary.set_file(run.failure->name, path);
        fmt::print(stderr, "{} of {}: {}\n", ++count, runs.size(), path);
    };
    const auto ran = run_jobs({.first = 0,
                               .last = runs.size() - 1,
                               .worker_count = effort.job_count,
                               .run = shrink,
                               .take = write,
                               .may_continue = [&] { return written && !signals.has_arrived(); }});
    if (written && ran) return;
    fmt::print(stderr, "cannot save the failures: {}\n", (ran ? written : ran).error().text());
}

}  // namespace glasslog::cli
