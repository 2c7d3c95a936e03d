#include "cli/sim/explore/explorer.hpp"

#include "cli/sim/lab/scenario_rule.hpp"
#include "cli/sim/scenario_file.hpp"
#include "core/base/random.hpp"
#include "core/base/text/nearest_word.hpp"
#include "core/base/text/parse.hpp"
#include "core/os/os_clock.hpp"
#include "sim/fuzz/subjects.hpp"
#include "sim/language/parser/guest_parser.hpp"
#include "sim/mistakes/mistakes.hpp"
#include "sim/run/chaos.hpp"
#include "sim/search/coverage.hpp"
#include "sim/search/story.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace glasslog::cli {
namespace {

// Each kind of random fault must take effect in some run, not on each of its targets.
Counts effects_of(const sim::Scenario& requested, const RecordedRun& run) {
    Counts effects;
    for (const sim::Chaos& line : requested.chaos) {
        for (const sim::ChaosKind& kind : line.kinds)
            effects[fmt::format("random {}", reported_name(*kind.fault))];
    }
    const auto add = [&](std::string_view name, std::uint64_t count) {
        if (const auto kind = effects.find(fmt::format("random {}", name)); kind != effects.end())
            kind->second += count;
    };
    for (const auto& [name, count] : run.random_operations)
        add(name, count);
    const sim::RunReport& report = run.report;
    for (std::size_t at = 0; at < report.faults.size(); ++at) {
        const std::uint64_t count = report.faults[at].effects;
        if (report.are_random[at]) add(kind_of(report.faults[at].fault).name, count);
        if (!report.are_random[at]) effects[report.fault_texts[at]] += count;
    }
    return effects;
}

// A line that a strategy has added does not have to inject anything, so such lines count as one.
Tally tally_of(const sim::Scenario& requested, const sim::RunReport& report) {
    Tally tally{report.properties, {.skipped = report.chaos.skipped}};
    tally.runs_without_promises = report.breach ? 1 : 0;
    for (const auto& entry : report.chaos.injected) {
        const auto& [line, count] = entry;
        const auto has_name = [&entry](const auto& own) { return name_of(own) == entry.first; };
        const bool is_requested =
            std::ranges::any_of(requested.chaos, has_name) ||
            std::ranges::any_of(requested.timed_faults, has_name) ||
            std::ranges::count(requested.frozen_faults, line, sim::name_of_frozen) > 0;
        if (is_requested || count > 0)
            tally.chaos.injected[is_requested ? line : "added by the strategy"] += count;
    }
    return tally;
}

Counts generated_effects(const RecordedRun& run) {
    Counts effects = run.random_operations;
    for (const sim::FaultReport& fault : run.report.faults) {
        if (fault.effects > 0) effects[std::string(kind_of(fault.fault).name)] += fault.effects;
    }
    return effects;
}

Tally generated_tally(const sim::RunReport& report) {
    Tally tally{report.properties, {.skipped = report.chaos.skipped}};
    tally.runs_without_promises = report.breach ? 1 : 0;
    std::erase_if(tally.properties, [](const sim::PropertyResult& one) {
        return one.standing < sim::Standing::held;
    });
    for (const auto& [line, count] : report.chaos.injected)
        tally.chaos.injected["generated"] += count;
    return tally;
}

Expected<sim::fuzz::Feature, InputError> subject_named(const std::string& name) {
    if (const sim::fuzz::FeatureKind* const kind = sim::fuzz::find_feature(name))
        return kind->feature;
    const std::string meant = nearest_word(name, sim::fuzz::feature_names());
    return Unexpected{
        InputError{"--focus",
                   fmt::format("there is no subject '{}'", name),
                   fmt::format("one of {}", fmt::join(sim::fuzz::feature_names(), ", ")),
                   meant.empty() ? "" : fmt::format("did you mean '{}'?", meant)}};
}

Expected<sim::fuzz::Recipe, InputError> recipe_of(const FuzzOptions& options, GuestPolicy policy) {
    sim::fuzz::Recipe recipe;
    recipe.mistake = options.mistake;
    if (!options.guests.empty()) {
        sim::Scenario guests = TRY(read_scenario(options.guests, policy));
        if (!sim::has_guests(guests))
            return Unexpected{InputError{"--guests",
                                         options.guests + " has no guests",
                                         "a scenario with a guest line",
                                         {}}};
        recipe.guests = std::make_shared<sim::Scenario>(std::move(guests));
    }
    for (const std::string_view name : split_list(options.focus, ',')) {
        if (!name.empty()) recipe.foci.push_back(TRY(subject_named(std::string(name))));
    }
    if (!options.mistake.empty() && !sim::fuzz::can_plant(options.mistake, recipe.foci))
        TRY(sim::find_mistake(options.mistake, sim::Simulation::scenario, "--mistake"));
    return recipe;
}

std::string hash_of_text(const std::string& text) {
    return fmt::format("{:016x}", StableHash().add(text).value());
}

class Explorer {
public:
    Explorer(const Exploration& exploration, Summary& summary)
        : exploration_(exploration), summary_(summary) {
        request_.scenario_hashes = scenario_hashes(exploration);
        if (!exploration.recipe) request_.strategy = exploration.strategy;
        request_.first_seed = exploration.first_seed;
        request_.at_ms = os::OsClock().wall().milliseconds();
    }

    Expected<void, IoError> run_all() {
        std::uint64_t last_seed = exploration_.recipe ? UINT64_MAX : 0;
        for (const NamedScenario& one : exploration_.scenarios)
            last_seed = std::max(last_seed, sim::last_seed(one.scenario, exploration_.strategy));
        if (last_seed < exploration_.first_seed) return {};
        const std::uint64_t run_count =
            request_.scenario_hashes.size() *
            std::min(exploration_.seed_count, last_seed - exploration_.first_seed + 1);
        if (!exploration_.is_limited_by_time) request_.run_count = run_count;
        const Part part = exploration_.part;
        if (run_count < part.number) return {};
        return run_jobs({.first = 0,
                         .last = (run_count - part.number) / part.count,
                         .worker_count = exploration_.job_count,
                         .run = [this](std::uint64_t job) { return run(job); },
                         .take = [this](const JobResult& result) { take(result); },
                         .may_continue = exploration_.may_continue,
                         .cpu_time_max = exploration_.cpu_time_max});
    }

private:
    struct Planned {
        const sim::Scenario* scenario;  // null if it is generated
        RunResult result;               // without what the run finds
    };

    Planned plan(std::uint64_t job) const {
        const std::uint64_t run = job * exploration_.part.count + exploration_.part.number - 1;
        const RunKey key = request_.key_of(run, build_);
        if (exploration_.recipe)
            return {nullptr, {.key = key, .scenario = request_.fuzz.command()}};
        const NamedScenario& named = exploration_.scenarios[request_.scenario_of(run)];
        return {&named.scenario, {.key = key, .scenario = named.path}};
    }

    // This runs in a worker. It returns "" if there is nothing to run.
    std::string run(std::uint64_t job) {
        auto [scenario, result] = plan(job);
        if (summary_.has(result.key)) return {};
        if (scenario == nullptr) return run_generated(std::move(result));
        const auto varied = sim::vary(*scenario, exploration_.strategy, result.key.seed);
        result.is_void = !varied;
        if (!varied) return line_of(result);
        RecordedRun run = record_run(*varied);
        result.effects = effects_of(*scenario, run);
        for (const sim::Mark& mark : run.report.marks)
            result.marks[mark.text] = mark.is_reached ? 1 : 0;
        result.tally = tally_of(*scenario, run.report);
        return completed_line(*varied, std::move(result), std::move(run));
    }

    // A line has only what the run has reached, because a campaign has 100,000 of them.
    std::string run_generated(RunResult result) {
        sim::fuzz::Recipe recipe = *exploration_.recipe;
        recipe.seed = result.key.seed;
        const auto scenario = sim::fuzz::generate(recipe);
        if (!scenario) {
            result.failure = {"an invalid generated scenario",
                              scenario.error().text(),
                              std::nullopt};
            return line_of(result);
        }
        RecordedRun run = record_run(*scenario);
        result.is_unacknowledged = !scenario->brokers.empty() && run.report.acked == 0;
        result.effects = generated_effects(run);
        result.marks = generated_marks(run.report, run.events);
        result.features = sim::fuzz::features_in(*scenario, run.report, run.events);
        result.tally = generated_tally(run.report);
        if (run.report.code != sim::RunCode::violated && !recipe.guests) {
            if (auto direct = sim::fuzz::run_direct(recipe.seed, recipe.foci, recipe.mistake)) {
                result.failure = std::move(direct->failure);
                result.direct = std::move(direct->command);
            }
        }
        return completed_line(*scenario, std::move(result), std::move(run));
    }

    std::string completed_line(const sim::Scenario& scenario, RunResult result, RecordedRun run) {
        result.hash = fmt::format("{:016x}", run.report.hash);
        result.simulated_ms = run.report.simulated.milliseconds();
        result.coverage = coverage_.add(run.events);
        if (!result.failure) result.failure = sim::first_failure(run.report);
        if (run.report.code == sim::RunCode::refused) result.refusal = run.report.verdict;
        // A guest may have a source of chance that we do not control, so some runs are repeated.
        if (sim::has_guests(scenario) &&
            (result.failure || result.key.seed == exploration_.first_seed))
            result.is_diverged = sim::run_scenario(scenario, scenario.seed).hash != run.report.hash;
        trace::Timeline timeline;
        if (result.failure && result.direct.empty() && timeline.append(std::move(run.events)))
            result.shape = sim::causal_shape(timeline, run.report.faults);
        return line_of(result);
    }

    void take(const JobResult& ended) {
        if (ended.line == "") return;
        std::optional<RunResult> result = parse_result(ended.line.value_or(""));
        if (!result) {
            result = plan(ended.job).result;
            result->failure = failure_of(ended);
        }
        result->part = exploration_.part;
        result->request = request_;
        summary_.add(*result);
        if (exploration_.on_result) exploration_.on_result(*result);
    }

    const Exploration& exploration_;
    Summary& summary_;
    std::string build_ = build_name();
    Request request_ = exploration_.request;
    sim::Coverage coverage_;  // what one worker has seen
};

}  // namespace

Expected<Exploration, InputError> exploration_of(const FuzzOptions& options, GuestPolicy policy) {
    Exploration exploration;
    exploration.recipe = TRY(recipe_of(options, policy));
    exploration.request.fuzz = options;
    return exploration;
}

std::string scenario_hash(const sim::Scenario& scenario) {
    const auto rule =
        std::ranges::find(scenario.extensions, election_rule_word, &sim::Extension::name);
    return hash_of_text(print(scenario) + (rule == scenario.extensions.end() ? "" : rule->about));
}

std::vector<std::string> scenario_hashes(const Exploration& exploration) {
    if (const auto& recipe = exploration.recipe)
        return {hash_of_text(exploration.request.fuzz.command() +
                             (recipe->guests ? print(*recipe->guests) : ""))};
    std::vector<std::string> hashes;
    for (const NamedScenario& one : exploration.scenarios)
        hashes.push_back(scenario_hash(one.scenario));
    return hashes;
}

sim::Failure failure_of(const JobResult& ended) {
    if (!ended.is_overdue) return sim::abort_failure(ended.errors, ended.status);
    return {"a run that does not end", "it has used up its CPU time (--run-seconds)", std::nullopt};
}

Expected<void, IoError> explore(const Exploration& exploration, Summary& summary) {
    return Explorer(exploration, summary).run_all();
}

RecordedRun record_run(const sim::Scenario& scenario) {
    RecordedRun run;
    sim::RunOptions options;
    options.observe = [&run](const trace::Event& event) {
        if (run.events.size() < trace::Timeline::events_max) run.events.push_back(event);
    };
    options.on_random_fault = [&run](const sim::TimedFault& fault) {
        const sim::FaultKind& kind = *fault.step.kind;
        if (!kind.is_in_world()) ++run.random_operations[std::string(kind.name)];
    };
    run.report = sim::run_scenario(scenario, scenario.seed, std::move(options));
    return run;
}

}  // namespace glasslog::cli
