#include "cli/sim/variants.hpp"

#include "cli/sim/lab/scenario_rule.hpp"
#include "core/base/text/parse.hpp"
#include "sim/checkers/parse.hpp"
#include "sim/language/load_options.hpp"
#include "sim/language/setup.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::cli {
namespace {

constexpr std::size_t variant_count_max = 1'000;

// The option `NAME:KEY=VALUE`, or `KEY=VALUE` for the cluster line.
struct Assignment {
    std::string line;
    std::string key;
    std::string value;
};

// Changes the load itself, because no word that is appended to its line could undo `idempotent`, or
// replace its protocol. Returns false if a `set` step does not know the key.
Expected<bool, InputError> set_in_load(sim::LoadSpec& load, const Assignment& one) {
    auto* const member = std::get_if<sim::MemberLoad>(&load.work);
    if (member != nullptr && one.key == "protocol") {
        const auto protocol = trace::Word<sim::MemberProtocol>::from_text(one.value).value();
        if (!protocol)
            return Unexpected{
                InputError{{}, "there is no such protocol", "classic, consumer or streams", {}}};
        member->protocol = *protocol;
        return true;
    }
    if (std::ranges::count(sim::option_keys(load), one.key) == 0) return false;
    if (const auto set = sim::set_option(load, one.key, one.value); !set)
        return Unexpected{InputError{{}, "the value is invalid", set.error().text(), {}}};
    return true;
}

// Returns the line that must be appended to the scenario, which may be empty.
Expected<std::string, InputError> assign(sim::Scenario& scenario, const Assignment& one) {
    if (one.line == "net" || one.line == "disk")
        return fmt::format("{} {} {}\n", one.line, one.key, one.value);
    const auto load = std::ranges::find(scenario.loads, one.line, &sim::LoadSpec::client);
    if (load != scenario.loads.end() && TRY(set_in_load(*load, one))) return std::string();
    for (const sim::TopicSpec& topic : scenario.topics) {
        if (one.line != "cluster" ||
            std::ranges::count(topic.configs, one.key, &sim::Settings::value_type::first) == 0)
            continue;
        return Unexpected{InputError{{},
                                     fmt::format("the topic {} overrides this setting", topic.name),
                                     {},
                                     fmt::format("write --set {}:{}=…", topic.name, one.key)}};
    }
    // A setting is written "key=value", and an option "partitions 3". Those of zoo.cfg have
    // capitals.
    const bool is_option =
        one.key.find_first_not_of("abcdefghijklmnopqrstuvwxyz-") == std::string::npos;
    return fmt::format("change {} {}{}{}\n", one.line, one.key, is_option ? ' ' : '=', one.value);
}

Expected<sim::Scenario, InputError> scenario_with(sim::Scenario scenario,
                                                  const sim::Settings& settings) {
    scenario.changes.clear();  // They have been applied.
    std::string lines;
    for (const auto& [key, value] : settings) {
        const std::size_t colon = key.find(':');
        const std::string line = colon == std::string::npos ? "cluster" : key.substr(0, colon);
        lines += TRY(assign(scenario, {line, key.substr(colon + 1), value}));
    }
    sim::Scenario changed = TRY(sim::parse_scenario(print(scenario) + lines, ""));
    TRY(check_fits_election_rule(changed, ""));
    changed.extensions = scenario.extensions;
    changed.guest_host = scenario.guest_host;
    return changed;
}

Expected<ScenarioVariant, InputError> variant_with(const sim::Scenario& scenario,
                                                   sim::Settings settings) {
    auto changed = scenario_with(scenario, settings);
    if (changed) return ScenarioVariant{std::move(settings), std::move(*changed)};
    std::string options;
    for (const auto& [key, value] : settings)
        options += fmt::format(" --set {}={}", key, value);
    const InputError& error = changed.error();
    return Unexpected{InputError{options.substr(1), error.what, error.expected, error.hint}};
}

}  // namespace

Expected<std::vector<ScenarioVariant>, InputError> variants_of(
    const sim::Scenario& scenario, const std::vector<std::string>& options) {
    if (options.empty()) return std::vector{ScenarioVariant{{}, scenario}};
    std::vector<sim::Settings> combinations(1);
    for (const std::string& option : options) {
        const std::size_t equals = std::min(option.find('='), option.size());
        const std::string key = option.substr(0, equals);
        const auto values =
            split_list(std::string_view(option).substr(std::min(equals + 1, option.size())), ',');
        const auto refuse = [&](const std::string& what, const std::string& expected) {
            return Unexpected{InputError{"--set " + option, what, expected, {}}};
        };
        if (key.empty() || values.empty() || option.find_first_of("\n#") != std::string::npos)
            return refuse("this is not a key with values", "KEY=A,B or NAME:KEY=A,B");
        if (std::ranges::count(combinations.front(), key, &sim::Settings::value_type::first) > 0)
            return refuse("the key is set twice", "all its values in one option, as in KEY=A,B");
        if (combinations.size() * values.size() > variant_count_max)
            return refuse("too many variants", fmt::format("at most {}", variant_count_max));
        for (const sim::Settings& earlier : std::exchange(combinations, {})) {
            for (const std::string_view value : values)
                combinations.emplace_back(earlier).emplace_back(key, value);
        }
    }
    std::vector<ScenarioVariant> variants;
    for (sim::Settings& settings : combinations)
        variants.push_back(TRY(variant_with(scenario, std::move(settings))));
    return variants;
}

}  // namespace glasslog::cli
