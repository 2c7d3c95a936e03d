#include "cli/sim/explore/results.hpp"

#include "cli/common/messages.hpp"
#include "cli/sim/guests/test_plan.hpp"
#include "core/base/random.hpp"
#include "core/base/text/printable.hpp"
#include "core/os/process.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

namespace glasslog::cli {
namespace {

constexpr std::size_t shown_shapes_max = 3;
constexpr std::size_t shown_gaps_max = 20;
constexpr std::size_t kept_seeds_max = 100;
constexpr std::int64_t simulated_ms_max = 100'000'000'000;  // for one run

std::string time_text(std::int64_t ms) {
    const std::int64_t seconds = ms / 1'000;
    if (seconds < 600) return fmt::format("{} s", seconds);
    if (seconds < 36'000) return fmt::format("{} min", seconds / 60);
    return fmt::format("{} h", seconds / 3'600);
}

// The options that repeat the run.
std::string arguments_of(const RunResult& run) {
    if (!run.direct.empty()) return run.direct;
    if (run.is_generated()) {
        const std::string words =
            run.request.is_known() ? run.request.fuzz.command() : run.scenario;
        return fmt::format("{0} --seeds {1}..{1}", words, run.key.seed);
    }
    return fmt::format("{} --strategy {} --seed {}",
                       quoted_for_shell(run.scenario),
                       quoted_for_shell(run.key.strategy),
                       run.key.seed);
}

void add_counts(Counts& sums, const Counts& counts) {
    for (const auto& [name, count] : counts)
        sums[name] += count;
}

Json json_of_group(std::uint64_t count, const RunResult& first) {
    return {{"runs", count},
            {"scenario", first.scenario},
            {"strategy", first.key.strategy},
            {"seed", first.key.seed},
            {"text", first.failure->text}};
}

Json json_of_request(const Request& request) {
    Json json{{"path", request.path},
              {"seeds", request.seed_count},
              {"minutes", request.minutes},
              {"first_seed", request.first_seed},
              {"runs", request.run_count},
              {"scenario_hashes", request.scenario_hashes},
              {"at_ms", request.at_ms}};
    if (request.strategy) json["strategy"] = name_of(*request.strategy);
    if (!request.fuzz.focus.empty()) json["focus"] = request.fuzz.focus;
    if (!request.fuzz.mistake.empty()) json["mistake"] = request.fuzz.mistake;
    if (!request.fuzz.guests.empty()) json["guests"] = request.fuzz.guests;
    return json;
}

Request request_in(const Json& json) {
    Request request;
    json.at("path").get_to(request.path);
    json.at("seeds").get_to(request.seed_count);
    json.at("minutes").get_to(request.minutes);
    json.at("first_seed").get_to(request.first_seed);
    json.at("runs").get_to(request.run_count);
    json.at("scenario_hashes").get_to(request.scenario_hashes);
    json.at("at_ms").get_to(request.at_ms);
    request.strategy = sim::find_strategy(json.value("strategy", ""));
    request.fuzz = {json.value("focus", ""), json.value("mistake", ""), json.value("guests", "")};
    return request;
}

}  // namespace

std::string FuzzOptions::command() const {
    std::string words = "fuzz";
    if (!guests.empty()) words += " --guests " + quoted_for_shell(guests);
    if (!focus.empty()) words += " --focus " + quoted_for_shell(focus);
    return mistake.empty() ? words : words + " --mistake " + quoted_for_shell(mistake);
}

std::string Request::command() const {
    std::string words = strategy ? "explore " + quoted_for_shell(path) : fuzz.command();
    if (strategy && strategy != sim::Strategy::portfolio)
        words += fmt::format(" --strategy {}", name_of(*strategy));
    if (seed_count > 0)
        return words + fmt::format(" --seeds {}..{}", first_seed, first_seed + seed_count - 1);
    return run_count > 0 ? words : words + " --minutes " + quoted_for_shell(minutes);
}

std::size_t Request::scenario_of(std::uint64_t run) const {
    return static_cast<std::size_t>((run + run / scenario_hashes.size()) % scenario_hashes.size());
}

RunKey Request::key_of(std::uint64_t run, const std::string& build) const {
    const std::uint64_t seed = first_seed + run / scenario_hashes.size();
    const std::string_view name =
        strategy ? name_of(sim::strategy_of(*strategy, seed)) : generated_strategy;
    return {build, scenario_hashes[scenario_of(run)], std::string(name), seed};
}

std::string program_name() {
    const std::string path = os::executable_path();
    return path.substr(path.rfind('/') + 1);
}

// The program is large, so it is read only once.
std::string build_name() {
    static const std::uint64_t hash = [] {
        const auto program = os::read_file(os::executable_path());
        return program ? StableHash().add(program->view()).value() : 0;
    }();
    return fmt::format("{}+{:08x}", GLASSLOG_VERSION, hash >> 32);
}

std::string line_of(const RunResult& result) {
    Json json{{"scenario", result.scenario},
              {"strategy", result.key.strategy},
              {"seed", result.key.seed},
              {"scenario_hash", result.key.scenario_hash},
              {"build", result.key.build},
              {"hash", result.hash},
              {"simulated_ms", result.simulated_ms},
              {"faults", result.effects},
              {"sometimes", result.marks},
              {"coverage", result.coverage}};
    if (result.part.count > 1)
        json["part"] = {{"number", result.part.number}, {"count", result.part.count}};
    if (result.request.is_known()) json["asked"] = json_of_request(result.request);
    if (result.is_void) json["is_void"] = true;
    if (result.is_unacknowledged) json["is_unacknowledged"] = true;
    if (result.is_diverged) json["is_diverged"] = true;
    if (!result.refusal.empty()) json["refusal"] = result.refusal;
    result.tally.write_to(json);
    for (const sim::fuzz::Feature feature : result.features)
        json["features"].push_back(kind_of(feature).name);
    if (result.failure) {
        json["failure"] = {{"name", result.failure->name},
                           {"text", result.failure->text},
                           {"shape", result.shape}};
        if (!result.direct.empty()) json["failure"]["direct"] = result.direct;
    }
    return to_line(json);
}

std::optional<RunResult> parse_result(std::string_view line) try {
    const Json json = Json::parse(line);
    RunResult result;
    json.at("scenario").get_to(result.scenario);
    json.at("strategy").get_to(result.key.strategy);
    json.at("seed").get_to(result.key.seed);
    json.at("scenario_hash").get_to(result.key.scenario_hash);
    json.at("build").get_to(result.key.build);
    json.at("hash").get_to(result.hash);
    json.at("simulated_ms").get_to(result.simulated_ms);
    json.at("faults").get_to(result.effects);
    json.at("sometimes").get_to(result.marks);
    json.at("coverage").get_to(result.coverage);
    if (json.contains("part")) result.part = {json["part"].at("number"), json["part"].at("count")};
    if (json.contains("asked")) result.request = request_in(json["asked"]);
    if (result.part.number < 1 || result.part.number > result.part.count ||
        result.part.count > UINT32_MAX ||
        (result.request.run_count > 0 && result.request.scenario_hashes.empty()))
        return std::nullopt;
    result.is_void = json.value("is_void", false);
    result.is_unacknowledged = json.value("is_unacknowledged", false);
    result.is_diverged = json.value("is_diverged", false);
    result.refusal = json.value("refusal", "");
    result.tally = Tally::of(json);
    for (const std::string& name : json.value("features", std::vector<std::string>())) {
        if (const auto* const kind = sim::fuzz::find_feature(name))
            result.features.insert(kind->feature);
    }
    if (result.simulated_ms < 0 || result.simulated_ms > simulated_ms_max) return std::nullopt;
    if (json.contains("failure")) {
        json["failure"].at("name").get_to(result.failure.emplace().name);
        json["failure"].at("text").get_to(result.failure->text);
        json["failure"].at("shape").get_to(result.shape);
        result.direct = json["failure"].value("direct", "");
    }
    return result;
} catch (const Json::exception&) {
    return std::nullopt;
}

Expected<std::uint64_t, IoError> read_results(const std::string& directory,
                                              const std::function<void(RunResult)>& take) {
    std::error_code error;
    std::set<std::filesystem::path> files;
    std::filesystem::recursive_directory_iterator entry(directory, error);
    for (; !error && entry != std::filesystem::end(entry); entry.increment(error)) {
        if (entry->path().extension() == ".jsonl" && entry->is_regular_file(error))
            files.insert(entry->path());
    }
    if (error) return Unexpected{IoError{.subject = directory, .detail = error.message()}};
    std::uint64_t invalid_count = 0;
    for (const std::filesystem::path& path : files) {
        std::ifstream file(path);
        if (!file) return Unexpected{IoError{.subject = path, .detail = "cannot be read"}};
        for (std::string line; std::getline(file, line);) {
            std::optional<RunResult> result = parse_result(line);
            if (result) take(std::move(*result));
            invalid_count += result ? 0U : 1U;
        }
    }
    return invalid_count;
}

void Summary::Group::add(const RunResult& result) {
    const auto rank = [](const RunResult& one) { return std::tie(one.key.seed, one.key); };
    if (count++ == 0 || rank(result) < rank(first)) first = result;
}

// The coverage of a repeated run counts, because its worker may have seen other runs before.
bool Summary::add(const RunResult& result) {
    if (result.is_void) return void_keys_.insert(result.key).second;
    coverage_.insert(result.coverage.begin(), result.coverage.end());
    const auto [run, is_new] = runs_.try_emplace(result.key, result.hash);
    if ((run->second != result.hash || result.is_diverged) && !diverged_) diverged_ = result;
    if (!result.refusal.empty() && !refused_) refused_ = result;
    if (!is_new) return false;
    const std::string& path =
        paths_.try_emplace(result.key.scenario_hash, result.scenario).first->second;
    builds_.insert(result.key.build);
    simulated_ms_ += result.simulated_ms;
    unacknowledged_count_ += result.is_unacknowledged ? 1U : 0U;
    ++by_strategy_[result.key.strategy];
    if (result.is_generated()) {
        breadth_.add(result.features, result.effects, result.marks);
    } else {
        add_counts(effects_[path], result.effects);
        add_counts(marks_[path], result.marks);
    }
    tallies_[path].add_run(result.tally, result.key.seed);
    if (result.failure) {
        Finding& finding = findings_[result.failure->name];
        finding.all.add(result);
        finding.seeds.insert(result.key.seed);
        if (finding.seeds.size() > kept_seeds_max) finding.seeds.erase(*finding.seeds.rbegin());
        finding.shapes[result.shape].add(result);
    }
    return true;
}

Counts Summary::joined(const std::map<std::string, Counts>& by_scenario) {
    Counts all;
    for (const auto& [path, counts] : by_scenario) {
        for (const auto& [name, count] : counts)
            all[by_scenario.size() == 1 ? name : name + " in " + path] = count;
    }
    return all;
}

Tally Summary::total() const {
    Tally total;
    for (const auto& [path, tally] : tallies_)
        total.add(tally);
    return total;
}

// Each scenario must test what it names, whatever the others do.
std::string Summary::untested_text() const {
    if (runs_.empty()) return "  inconclusive: no run has ended, so nothing was tested\n";
    std::string text = inconclusive_text(joined(effects_), joined(marks_));
    for (const auto& [path, tally] : tallies_) {
        if (!effects_.contains(path)) continue;  // a generated scenario names nothing
        const std::string own = tally.inconclusive_text();
        if (!own.empty() && tallies_.size() > 1) text += fmt::format("  in {}:\n", path);
        text += own;
    }
    return text;
}

std::string Summary::gaps_text() const {
    std::string text;
    for (const Gap& gap : std::span(gaps_).first(std::min(gaps_.size(), shown_gaps_max))) {
        const auto& [number, count] = gap.part;
        text += fmt::format(
            "  incomplete: {} {}\n",
            count == 1 ? "the search" : fmt::format("part {}/{}", number, count),
            gap.seed ? fmt::format("lacks runs, first of seed {}", *gap.seed) : "has no results");
        if (!gap.command.empty()) text += fmt::format("    fill it: {}\n", gap.command);
    }
    if (gaps_.size() <= shown_gaps_max) return text;
    return text + "  … and more; without --part, such a command fills all parts of its search\n";
}

std::string Summary::progress() const {
    const Counts effects = joined(effects_);
    const auto has_effect = [](const auto& entry) { return entry.second > 0; };
    const std::string reached = breadth_.is_empty()
                                    ? fmt::format("{} of {} took effect",
                                                  std::ranges::count_if(effects, has_effect),
                                                  counted(effects.size(), "kind") + " of fault")
                                    : breadth_.progress();
    return fmt::format("{}, {} simulated, coverage {}, {}, {}",
                       counted(runs_.size(), "run"),
                       time_text(simulated_ms_),
                       coverage_.size(),
                       reached,
                       counted(findings_.size(), "failure"));
}

std::string Summary::text_of(const Finding& finding) {
    const RunResult& first = finding.all.first;
    std::string text = fmt::format("\n{}, in {}\n  {}\n",
                                   first.failure->name,
                                   counted(finding.all.count, "run"),
                                   first.failure->text);
    std::vector<const Group*> shapes;
    for (const auto& [shape, group] : finding.shapes) {
        if (!shape.empty()) shapes.push_back(&group);
    }
    std::ranges::stable_sort(shapes, std::greater(), &Group::count);
    if (!shapes.empty())
        text +=
            "  by shape, which is the last fault with an effect and the last change after it:\n";
    for (std::size_t i = 0; i < std::min(shapes.size(), shown_shapes_max); ++i) {
        const RunResult& run = shapes[i]->first;
        text += fmt::format("    {} after {}; the first: {}seed {}{}\n",
                            counted(shapes[i]->count, "run"),
                            run.shape,
                            run.is_generated() ? "" : run.key.strategy + " ",
                            run.key.seed,
                            run.scenario == first.scenario ? "" : " of " + run.scenario);
    }
    if (shapes.size() > shown_shapes_max)
        text +=
            fmt::format("    … and {}\n", counted(shapes.size() - shown_shapes_max, "other shape"));
    if (!finding.file.empty())
        return text + fmt::format("  run it: {} sim run {}\n", program_name(), finding.file);
    if (first.is_generated())
        return text + fmt::format("  repeat it: {} sim {}\n",
                                  program_name(),
                                  printable_line(arguments_of(first)));
    text += fmt::format("  repeat it: {} sim run {}\n", program_name(), arguments_of(first));
    return text +
           fmt::format("  shrink it: {} sim shrink {}\n", program_name(), arguments_of(first));
}

std::string Summary::obstacle() const {
    if (refused_) return fmt::format("{} (seed {})", refused_->refusal, refused_->key.seed);
    if (!diverged_) return {};
    if (!diverged_->is_diverged)
        return fmt::format("two results of {} differ", arguments_of(*diverged_));
    return fmt::format(
        "two runs of {} differ, so a guest has a source of chance or a file that changes; "
        "`sim run --check-determinism` shows the first difference",
        arguments_of(*diverged_));
}

std::uint64_t Summary::fault_count() const {
    std::int64_t sum = 0;
    const Tally all = total();
    for (const auto& [line, count] : all.chaos.injected)
        sum += count;
    return static_cast<std::uint64_t>(sum);
}

std::string Summary::text(sim::Detail detail) const {
    std::string text = progress() + "\n";
    std::vector<std::string> strategies;
    for (const auto& [strategy, count] : by_strategy_)
        strategies.push_back(fmt::format("{} {}", strategy, count));
    if (strategies.size() > 1) text += fmt::format("  runs: {}\n", fmt::join(strategies, ", "));
    if (builds_.size() > 1) text += fmt::format("  builds: {}\n", fmt::join(builds_, ", "));
    text += total().text(detail);
    if (unacknowledged_count_ > 0)
        text += fmt::format("  {} with producers acknowledged no record\n",
                            counted(unacknowledged_count_, "run"));
    if (!breadth_.is_empty()) text += breadth_.text(total().properties, detail);
    for (const auto& [mark, count] : joined(marks_))
        text += fmt::format("  sometimes {}: reached in {}\n", mark, counted(count, "run"));
    if (!refused_) text += untested_text();
    text += gaps_text();
    if (diverged_ || refused_)
        text +=
            fmt::format("  {}: {}\n", refused_ ? "cannot be simulated" : "diverged", obstacle());
    for (const auto& [name, finding] : findings_)
        text += text_of(finding);
    return text;
}

Json Summary::json() const {
    Json failures = Json::array();
    for (const auto& [name, finding] : findings_) {
        Json failure{{"name", name}};
        failure.update(json_of_group(finding.all.count, finding.all.first));
        failure["seeds"] = finding.seeds;
        if (!finding.all.first.direct.empty()) failure["direct"] = finding.all.first.direct;
        if (!finding.file.empty()) failure["file"] = finding.file;
        for (const auto& [shape, group] : finding.shapes)
            failure["shapes"][shape] = json_of_group(group.count, group.first);
        failures.push_back(std::move(failure));
    }
    Counts effects = joined(effects_);
    Counts marks = joined(marks_);
    add_counts(effects, breadth_.effects());
    add_counts(marks, breadth_.marks());
    Json json{{"code", static_cast<int>(exit_code())},
              {"builds", builds_},
              {"runs", runs_.size()},
              {"strategies", by_strategy_},
              {"simulated_ms", simulated_ms_},
              {"unacknowledged_runs", unacknowledged_count_},
              {"coverage", coverage_.size()},
              {"faults", effects},
              {"sometimes", marks},
              {"diverged", diverged_ ? Json(arguments_of(*diverged_)) : Json()},
              {"failures", std::move(failures)}};
    for (const Gap& gap : gaps_) {
        json["gaps"].push_back({{"part", {{"number", gap.part.number}, {"count", gap.part.count}}},
                                {"seed", gap.seed ? Json(*gap.seed) : Json()},
                                {"command", gap.command}});
    }
    if (refused_) json["refusal"] = obstacle();
    total().write_to(json);
    if (!breadth_.is_empty()) json["generated"] = breadth_.json(total().properties);
    return json;
}

std::vector<RunResult> Summary::first_failures() const {
    std::vector<RunResult> runs;
    for (const auto& [name, finding] : findings_)
        runs.push_back(finding.all.first);
    return runs;
}

ExitCode Summary::exit_code() const {
    if (refused_) return ExitCode::refused;
    if (diverged_) return ExitCode::nondeterminism;
    if (!findings_.empty()) return ExitCode::failed;
    return gaps_.empty() && untested_text().empty() ? ExitCode::done : ExitCode::false_green;
}

}  // namespace glasslog::cli
