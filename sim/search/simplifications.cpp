#include "sim/search/simplifications.hpp"

#include "core/base/overloaded.hpp"
#include "sim/language/load_options.hpp"
#include "sim/language/tuning.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::sim {
namespace {

void remove_last_broker(Scenario& scenario) {
    if (scenario.brokers.size() < 2) return;
    std::erase(scenario.late_brokers, scenario.brokers.back());
    std::erase(scenario.controllers, scenario.brokers.back());
    scenario.brokers.pop_back();
}

constexpr ScenarioChange plainer_clusters[]{
    remove_last_broker,
    [](Scenario& scenario) { scenario.security = {}; },
    [](Scenario& scenario) { scenario.release.clear(); },
    [](Scenario& scenario) { scenario.client_versions.clear(); },
    [](Scenario& scenario) { scenario.late_brokers.clear(); },
    [](Scenario& scenario) { scenario.directories = 1; },
    [](Scenario& scenario) { scenario.is_quorum_static = false; },
    [](Scenario& scenario) { scenario.disk = {}; },
    [](Scenario& scenario) { scenario.crash_model = {}; }};

// Returns a change that gives these members of the work their defaults.
template <typename Work, typename... Member>
LoadChange resetting(Member Work::*... members) {
    return [=](LoadSpec& load) {
        if (auto* const work = std::get_if<Work>(&load.work))
            ((work->*members = Work().*members), ...);
    };
}

// No `set` step can change these, so options_of() lacks them.
std::vector<LoadChange> fixed_option_resets() {
    return {resetting(&ProduceLoad::transaction_records, &ProduceLoad::transactions),
            resetting(&ProduceLoad::transactions),
            resetting(&ProduceLoad::is_keyed,
                      &ProduceLoad::key,
                      &ProduceLoad::key_count,
                      &ProduceLoad::delete_every),
            resetting(&ProduceLoad::delete_every),
            resetting(&ProduceLoad::starts_later),
            resetting(&ConsumeLoad::is_repeating),
            resetting(&ConsumeLoad::is_read_committed),
            resetting(&ConsumeLoad::request_timeout),
            resetting(&MemberLoad::output, &MemberLoad::transactions),
            resetting(&MemberLoad::transactions),
            resetting(&MemberLoad::assignor),
            resetting(&MemberLoad::process),
            resetting(&MemberLoad::starts_later),
            resetting(&MemberLoad::schema),
            resetting(&WorkerLoad::schema),
            resetting(&WorkerLoad::poison),
            resetting(&WorkerLoad::renew_every),
            resetting(&WorkerLoad::dead_letters),
            resetting(&WorkerLoad::starts_later)};
}

// The speed of a producer stays, because its default would mean more records.
Settings default_options(LoadSpec load) {
    std::visit(overloaded{[](ProduceLoad& work) {
                              ProduceLoad plain;
                              plain.rate_per_second = work.rate_per_second;
                              plain.every = work.every;
                              work = std::move(plain);
                          },
                          [](auto& work) { work = {}; }},
               load.work);
    return options_of(load);
}

}  // namespace

std::span<const ScenarioChange> cluster_simplifications() {
    return plainer_clusters;
}

std::vector<LoadChange> load_simplifications(const LoadSpec& load) {
    std::vector<LoadChange> changes = fixed_option_resets();
    for (const TuningOption& option : tuning_options())
        changes.emplace_back([&option](LoadSpec& one) { clear_tuning(option, one.tuning); });
    for (const auto& option : default_options(load)) {
        changes.emplace_back([option](LoadSpec& one) {
            ignore(set_option(one, option.first, option.second), "the load then stays as it is");
        });
    }
    return changes;
}

Settings* settings_in(Step& step) {
    if (auto* const set = std::get_if<SetTopicStep>(&step)) return &set->configs;
    if (auto* const set = std::get_if<SetBrokerStep>(&step)) return &set->configs;
    if (auto* const set = std::get_if<SetLoadStep>(&step)) return &set->options;
    auto* const add = std::get_if<AddTopicStep>(&step);
    return add == nullptr ? nullptr : &add->topic.configs;
}

}  // namespace glasslog::sim
