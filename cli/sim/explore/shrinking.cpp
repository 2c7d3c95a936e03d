#include "cli/sim/explore/shrinking.hpp"

#include "cli/sim/explore/explorer.hpp"
#include "cli/sim/guests/admission.hpp"
#include "cli/sim/workers.hpp"
#include "core/base/text/parse.hpp"
#include "core/base/text/printable.hpp"
#include "sim/fuzz/workable.hpp"
#include "sim/search/story.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <unistd.h>
#include <utility>

namespace glasslog::cli {
namespace {

// Runs `work` in another process, which a failed assertion may end. The result is empty if
// `has_time` has stopped it.
JobResult run_apart(const std::function<Json()>& work,
                    const std::function<bool()>& has_time,
                    Duration cpu_time_max) {
    JobResult result;
    const auto ran = run_jobs({.run = [&](std::uint64_t) { return to_line(work()); },
                               .take = [&](JobResult ended) { result = std::move(ended); },
                               .may_continue = has_time,
                               .cpu_time_max = cpu_time_max});
    if (!ran) result.status = ran.error().text();
    return result;
}

// The faults are written one by one, so that those before an abort are known.
sim::Trial trial_apart(const sim::Scenario& scenario,
                       const std::function<bool()>& has_time,
                       Duration cpu_time_max) {
    const auto work = [&] {
        const sim::Trial trial =
            sim::run_trial(scenario, [](const std::string& line) { send_note(trim(line)); });
        Json json{{"other_problems", trial.other_problem_count}};
        if (!trial.failure) return json;
        json.update({{"name", trial.failure->name},
                     {"text", trial.failure->text},
                     {"client", trial.failure->affected.client},
                     {"partition", trial.failure->affected.partition}});
        if (trial.failure->at) json["at"] = trial.failure->at->nanoseconds();
        return json;
    };
    const JobResult result = run_apart(work, has_time, cpu_time_max);
    sim::Trial trial;
    if (!result.line && result.status.empty()) return trial;
    trial.faults = result.notes;
    if (!result.line) {
        trial.failure = failure_of(result);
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

std::vector<std::string> story_apart(const sim::Shrunk& shrunk, Duration cpu_time_max) {
    const auto work = [&] {
        trace::Timeline timeline;
        ignore(timeline.append(record_run(shrunk.scenario).events), "it has at most events_max");
        return Json(sim::story_of(timeline));
    };
    const JobResult result = run_apart(work, {}, cpu_time_max);
    std::vector<std::string> story;
    if (result.line) Json::parse(*result.line).get_to(story);
    if (story.empty())
        story.push_back(fmt::format("{}: {}", shrunk.failure.name, shrunk.failure.text));
    // A guest chooses the names of its groups, and a line break would end the comment in the file.
    std::ranges::transform(story, story.begin(), printable_line);
    return story;
}

}  // namespace

std::string ShrunkFile::text_for(const std::string& path) const {
    std::string text;
    for (const std::string& line : story)
        text += fmt::format("# {}\n", line);
    return text + "\n" + print(relative_to_file(shrunk.scenario, path));
}

std::optional<ShrunkFile> shrink_apart(const sim::Scenario& scenario,
                                       const std::function<bool()>& has_time,
                                       Duration cpu_time_max,
                                       FirstRun first_run) {
    const bool is_terminal = isatty(STDERR_FILENO) != 0;
    sim::ShrinkOptions options;
    options.run = [&](const sim::Scenario& one) {
        const bool is_limited = std::exchange(first_run, FirstRun::limited) == FirstRun::limited;
        return trial_apart(one, is_limited ? has_time : nullptr, cpu_time_max);
    };
    options.may_continue = [&](const sim::Scenario& best, std::int64_t run_count) {
        if (is_terminal)
            fmt::print(stderr,
                       "\r\033[K{} runs, {} faults left",
                       run_count,
                       sim::fault_count(best));
        return has_time();
    };
    if (sim::fuzz::stays_workable(scenario)) options.is_sensible = sim::fuzz::stays_workable;
    std::optional<sim::Shrunk> shrunk = sim::shrink(scenario, options);
    if (is_terminal) fmt::print(stderr, "\r\033[K");
    if (!shrunk) return std::nullopt;
    shrunk->is_minimal &= has_time();
    std::vector<std::string> story = story_apart(*shrunk, cpu_time_max);
    return ShrunkFile{std::move(*shrunk), std::move(story)};
}

}  // namespace glasslog::cli
