#include "sim/fuzz/generator.hpp"

#include "sim/checkers/parse.hpp"
#include "sim/fuzz/stages.hpp"
#include "sim/language/server_properties.hpp"
#include "sim/language/setup.hpp"
#include "sim/mistakes/mistakes.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>
#include <vector>

namespace glasslog::sim::fuzz {
namespace {

// Each stage has its own dice, so that a change of one leaves the others as they were.
struct GeneratorStage {
    std::string_view name;
    void (*draw)(const Plan& plan, Dice& dice, Scenario& scenario);
};

constexpr GeneratorStage server_stages[]{{"cluster", draw_cluster},
                                         {"settings", draw_server_settings}};

constexpr GeneratorStage work_stages[]{{"topics", draw_topics},
                                       {"loads", draw_loads},
                                       {"security", draw_security},
                                       {"steps", draw_steps}};

constexpr GeneratorStage fault_stages[]{{"faults", draw_faults}, {"frozen", draw_frozen_faults}};

// Guests have no credentials for the users that a generated scenario invents. They are too slow for
// a dense scenario, and have ended before the frozen phase.
Plan draw_plan_for_guests(Turn turn, Dice& dice) {
    turn.is_dense = false;
    Plan plan = draw_plan(turn, dice);
    for (int left = 100; !plan.has_brokers && left > 0; --left)
        plan = draw_plan(turn, dice);
    plan.is_frozen = false;
    plan.features.erase(Feature::security);
    return plan;
}

// The steps of the operator leave these topics alone. A checker would blame the programs for the
// losses that Kafka allows in such a cluster, so only the properties judge.
void add_guests(const Scenario& given, Scenario& scenario) {
    const auto broker_count =
        static_cast<std::int32_t>(scenario.brokers.size() - scenario.late_brokers.size());
    for (TopicSpec topic : given.topics) {
        topic.replicas = std::min(topic.replicas, broker_count);
        scenario.topics.push_back(std::move(topic));
    }
    for (const LoadSpec& load : given.loads) {
        const auto* const guest = std::get_if<GuestLoad>(&load.work);
        if (guest != nullptr && guest->role != GuestRole::checker) scenario.loads.push_back(load);
    }
}

// A single voter leads at once. Several wait for an election timeout, and the brokers need a retry
// to find the winner. Faults in that time often keep the topics from ever being created, and then
// no load starts.
Duration first_election_time(const Scenario& scenario) {
    raft::Timing timing;
    if (scenario.ensemble.size() > 1) {
        const auto config = ensemble_config(scenario, scenario.ensemble.front(), "");
        if (config) timing = config->timing();
    } else if (scenario.controllers.size() > 1) {
        const std::string& name = scenario.controllers.front();
        const auto config = broker::config_from(server_properties(scenario, name), name);
        if (config) timing = config->quorum.timing;
    } else {
        return {};
    }
    const Duration time = timing.election_timeout * 3 / 2 + timing.retry_backoff;
    return Duration::milliseconds(time.milliseconds());
}

std::string title_of(std::uint64_t seed, const Turn& turn) {
    const std::string title = fmt::format("Generated from seed {}", seed);
    if (!turn.focus) return title;
    return fmt::format("{}, with a focus on {}", title, kind_of(*turn.focus).name);
}

std::string description_of(const Plan& plan) {
    std::vector<std::string_view> names;
    for (const Feature feature : plan.features)
        names.push_back(kind_of(feature).name);
    return names.empty() ? "" : fmt::format("Its features are {}.", fmt::join(names, ", "));
}

}  // namespace

std::string unused_name(const Scenario& setup, std::string_view prefix) {
    std::string name;
    for (int number = 1; name.empty() || is_name_used(setup, name); ++number)
        name = fmt::format("{}{}", prefix, number);
    return name;
}

Expected<Scenario, InputError> generate(const Recipe& recipe) {
    Dice plan_dice(recipe.seed, "plan");
    const Turn turn = turn_of(recipe.seed, recipe.foci);
    Plan plan = (recipe.guests ? draw_plan_for_guests : draw_plan)(turn, plan_dice);
    Scenario scenario;
    scenario.title = title_of(recipe.seed, turn);
    scenario.about = description_of(plan);
    scenario.seed = recipe.seed;
    const Mistake* const mistake = mistake_named(recipe.mistake);
    if (mistake != nullptr && mistake->fits(Simulation::scenario))
        scenario.mistake = recipe.mistake;
    scenario.has_gate = plan.is_strict;
    const auto draw = [&](const GeneratorStage& stage) {
        Dice dice(recipe.seed, stage.name);
        stage.draw(plan, dice, scenario);
    };
    std::ranges::for_each(server_stages, draw);
    plan.delay_by(first_election_time(scenario));
    scenario.end = plan.end();
    scenario.is_resumed = plan.has_brokers;
    std::ranges::for_each(work_stages, draw);
    if (recipe.guests) add_guests(*recipe.guests, scenario);
    std::ranges::for_each(fault_stages, draw);
    scenario = TRY(parse_scenario(print(scenario), fmt::format("seed {}", recipe.seed)));
    if (recipe.guests) scenario.guest_host = recipe.guests->guest_host;
    return scenario;
}

}  // namespace glasslog::sim::fuzz
