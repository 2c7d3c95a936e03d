#include "cli/sim/exhibits/specimen.hpp"

#include "cli/sim/explore/explorer.hpp"
#include "core/base/text/parse.hpp"
#include "sim/checkers/parse.hpp"
#include "sim/direct/exhibits/narration.hpp"
#include "sim/direct/exhibits/script_trace.hpp"
#include "sim/direct/shrink.hpp"
#include "sim/search/shrink.hpp"
#include "sim/search/story.hpp"

#include <fmt/format.h>

namespace glasslog::cli {
namespace {

constexpr std::int64_t exhibit_shrink_runs_max = 150;

// --- scenarios

Showing show_scenario(const sim::Scenario& scenario) {
    RecordedRun run = record_run(scenario);
    Showing showing{.verdict = run.report.verdict};
    showing.holds = run.report.code != sim::RunCode::violated;
    for (const sim::Violation& violation : run.report.violations)
        showing.detectors.push_back(violation.name);
    trace::Timeline timeline;
    if (!showing.holds && timeline.append(std::move(run.events)))
        showing.story = sim::story_of(timeline);
    return showing;
}

// The window plays a scenario with narration from its start, as a lesson.
sim::Scenario narrated(sim::Scenario scenario, const Exhibit& exhibit) {
    std::string text = exhibit.explanation;
    std::ranges::replace(text, '"', '\'');
    scenario.blocks.insert(scenario.blocks.begin(), {sim::At{}, {sim::SayStep{text}}});
    for (sim::Block& block : scenario.blocks) {
        const auto fault = std::ranges::find_if(block.steps, [](const sim::Step& step) {
            return std::holds_alternative<sim::FaultStep>(step);
        });
        if (fault != block.steps.end())
            block.steps.emplace_back(sim::SayStep{"Now: " + print(*fault)});
    }
    return scenario;
}

// The search for a bug demands only its detector. The search in the corrected variant demands all
// properties of the scenario.
Expected<Specimen, InputError> of_scenario(const Exhibit& exhibit,
                                           const std::string& text,
                                           Variant variant) {
    const sim::Scenario scenario = TRY(sim::parse_scenario(text, exhibit.file));
    sim::Scenario bare = scenario;
    bare.blocks.clear();
    bare.expects.clear();
    const std::string wanted = variant == Variant::wrong ? exhibit.detector : "";
    if (!wanted.empty()) bare.always = {{.name = wanted}};
    const sim::Scenario search =
        TRY(sim::parse_scenario(print(bare) + exhibit.search, "the search of " + exhibit.name));
    Specimen specimen{"full",
                      text,
                      print(narrated(scenario, exhibit)),
                      print(search),
                      {"portfolio"}};
    for (auto one = sim::Strategy::uniform; one != sim::Strategy::portfolio;
         one = static_cast<sim::Strategy>(static_cast<int>(one) + 1))
        specimen.strategies.emplace_back(name_of(one));
    specimen.show = [scenario] { return show_scenario(scenario); };
    specimen.write_trace = [scenario](trace::Sink& sink) -> Expected<void, IoError> {
        const sim::RunReport report = sim::run_scenario(scenario, scenario.seed, {.sink = &sink});
        if (report.unread_trace.empty()) return {};
        return Unexpected{IoError{.subject = "the trace", .detail = report.unread_trace.front()}};
    };
    const auto varied = [search](const Attempt& attempt) {
        return sim::vary(search, *sim::find_strategy(attempt.strategy), attempt.seed);
    };
    specimen.attempt = [varied, wanted](const Attempt& attempt) -> std::optional<std::string> {
        const auto run = varied(attempt);
        const auto failure = run ? sim::run_trial(*run, {}).failure : std::nullopt;
        if (!failure || (!wanted.empty() && failure->name != wanted)) return std::nullopt;
        return failure->name + ": " + failure->text;
    };
    specimen.shrunk_length = [varied](const Attempt& attempt) {
        sim::ShrinkOptions options;
        options.may_continue = [](const sim::Scenario&, std::int64_t run_count) {
            return run_count < exhibit_shrink_runs_max;
        };
        return sim::fault_count(sim::shrink(*varied(attempt), options)->scenario);
    };
    return specimen;
}

// --- scripts of the direct simulations

std::optional<std::string> text_of(const std::optional<sim::Finding>& finding) {
    if (!finding) return std::nullopt;
    return fmt::format("{}: {}", finding->property->name, finding->text);
}

Showing showing_of(const std::optional<sim::Finding>& finding) {
    if (!finding) return {{}, "every property holds", true};
    return {{std::string(finding->property->name)}, *text_of(finding), false};
}

// Returns the script's text, with a comment for each command.
std::string with_comments(const std::string& text, const auto& commands, const auto& narrate) {
    std::vector<std::string_view> lines = split_list(text, '\n');
    std::erase_if(lines, [](std::string_view line) { return line.empty() || line == "#"; });
    std::string commented;
    for (std::size_t at = 0; at < lines.size(); ++at) {
        const std::size_t left = lines.size() - at;
        if (left > commands.size()) commented += fmt::format("{}\n", lines[at]);
        if (left <= commands.size())
            commented +=
                fmt::format("{:<36} # {}\n", lines[at], narrate(commands[commands.size() - left]));
    }
    return commented;
}

// The search for a mistake watches the properties that the entry's search or else the script
// watches. The search in the corrected variant watches all.
template <sim::direct::Model M>
Expected<Specimen, InputError> of_script(const Exhibit& exhibit, const std::string& text) {
    namespace direct = sim::direct;
    const direct::Script<M> script = TRY(direct::parse_script<M>(text, exhibit.file));
    const direct::Script<M> searched =
        TRY(direct::parse_script<M>(exhibit.search.empty() ? text : exhibit.search, exhibit.name));
    direct::ExploreOptions options{.planted = script.planted};
    if (!script.planted.empty()) options.watched = searched.world.watched;
    const auto run = [options](const Attempt& attempt) {
        direct::ExploreOptions chosen = options;
        for (std::size_t at = 0; at < std::size(M::strategies); ++at) {
            if (M::strategies[at].name == attempt.strategy) chosen.strategy = at;
        }
        return direct::explore<M>(chosen, attempt.seed);
    };

    Specimen specimen{std::string(M::name), text};
    specimen.narrated = with_comments(text, script.commands, [&](const auto& command) {
        return sim::narration_of(command, script.world);
    });
    specimen.strategies = {"portfolio"};
    for (const direct::StrategyKind& strategy : M::strategies)
        specimen.strategies.emplace_back(strategy.name);
    specimen.show = [script] { return showing_of(direct::replay(script).finding); };
    specimen.write_trace = [script, introduction = exhibit.explanation](trace::Sink& sink) {
        return sim::write_trace(script, introduction, sink);
    };
    specimen.attempt = [run](const Attempt& attempt) { return text_of(run(attempt).finding); };
    specimen.shrunk_length = [run](const Attempt& attempt) {
        return direct::shrink(run(attempt).script).script.commands.size();
    };
    return specimen;
}

// Corrects the bug, and removes the lines that describe it: comments, and the `expect` of a script.
std::string corrected_text(const Exhibit& exhibit) {
    std::string text = exhibit.text;
    text.replace(text.rfind(exhibit.wrong), exhibit.wrong.size(), exhibit.right);
    std::string kept;
    for (std::string_view rest = text; !rest.empty();) {
        const std::string_view line =
            rest.substr(0, std::min(rest.find('\n'), rest.size() - 1) + 1);
        const bool is_of_bug = line.starts_with('#') || line == "expect " + exhibit.detector + "\n";
        if (!is_of_bug) kept += line;
        rest.remove_prefix(line.size());
    }
    return kept;
}

}  // namespace

Expected<Specimen, InputError> specimen_of(const Exhibit& exhibit, Variant variant) {
    std::string text = exhibit.text;
    if (variant == Variant::corrected) text = corrected_text(exhibit);
    if (exhibit.file.ends_with(".direct")) return of_script<sim::kraft::Model>(exhibit, text);
    if (exhibit.file.ends_with(".partitions"))
        return of_script<sim::partitions::Model>(exhibit, text);
    return of_scenario(exhibit, text, variant);
}

}  // namespace glasslog::cli
