#pragma once

// How the generator draws a value for a setting of core/config or of zoo.cfg. The rule follows from
// the type, the bounds and the name of the setting, so a new one needs no work here. A table has
// the exceptions: settings that need a narrower range, and those that are not drawn, with the
// reason.

#include "core/config/catalogue.hpp"
#include "sim/fuzz/plan.hpp"
#include "sim/language/loads.hpp"
#include "sim/language/tuning.hpp"

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::sim::fuzz {

enum class Scale : std::uint8_t {
    unknown,    // a text for which nobody has listed values; a test then fails
    excluded,   // see SettingRule::reason
    own_stage,  // the stage of the feature sets it
    timeout,    // Plan::draw_timeout()
    brief,      // a timeout in the lower half of that range
    period,     // Plan::draw_period()
    seldom,     // a period that is usually longer, because each repetition wakes all servers
    tick,       // several of these fit into the shortest timeout
    age,        // from nothing, or NumberRange::low, to half of the run
    whole_run,  // longer than the run
    replicas,   // from one to the number of replicas that the cluster can have
    range,
    words,
};

struct SettingRule {
    Scale scale = Scale::unknown;
    NumberRange range = {};  // for a time, only `low` counts
    std::array<std::string_view, 6> words = {};
    std::string_view reason = {};
    bool is_fixed = false;               // no step changes it, because the loads depend on it
    std::optional<Feature> unless = {};  // it is left alone in a scenario with this feature
};

SettingRule rule_of(const config::Definition& setting);

// Returns the keys of zoo.cfg that have an effect, in the form of the broker's settings.
std::vector<config::Definition> ensemble_settings();

// True if the rule has values that fit the plan.
bool can_draw(const SettingRule& rule, const Plan& plan);

// Returns the least chance with which the setting is drawn. It is 0, unless the default is so long
// or large that the features of the plan would hardly show.
std::size_t percent_drawn(const config::Definition& setting, const Plan& plan);

// `replica_count` is the limit for Scale::replicas.
std::string draw_value(const config::Definition& setting,
                       const Plan& plan,
                       std::int64_t replica_count,
                       Dice& dice);

// These look only at the topic's own settings, not at the defaults of the brokers.
bool has_retention(const Settings& topic_configs);
bool has_compaction(const Settings& topic_configs);

}  // namespace glasslog::sim::fuzz
