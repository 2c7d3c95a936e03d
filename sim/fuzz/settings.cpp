// Draws the settings of the servers, and the topics with theirs.

#include "sim/fuzz/settings.hpp"

#include "core/config/advice.hpp"
#include "core/config/settings/controllers.hpp"
#include "core/config/settings/groups.hpp"
#include "core/config/settings/logs.hpp"
#include "core/config/settings/node.hpp"
#include "core/config/settings/tiered_storage.hpp"
#include "core/config/settings/topics.hpp"
#include "core/config/values.hpp"
#include "core/metadata/configs/configs.hpp"
#include "core/zookeeper/keys.hpp"
#include "sim/fuzz/setting_rules.hpp"
#include "sim/fuzz/stages.hpp"
#include "sim/fuzz/workable.hpp"
#include "sim/language/setup.hpp"

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

namespace glasslog::sim::fuzz {
namespace {

using Definitions = std::vector<const config::Definition*>;

// Most scenarios change few settings, because many extremes at once would hide each other.
std::size_t draw_share_of_settings(Dice& dice) {
    return dice.pick<std::size_t>({0, 4, 4, 10, 10, 20, 40});
}

bool is_flush_setting(std::string_view key) {
    const auto names = [&](const auto& setting) {
        return key == setting.key || std::ranges::any_of(setting.synonyms, [&](const char* one) {
                   return one != nullptr && key == one;
               });
    };
    return names(settings::flush_messages) || names(settings::flush_ms);
}

Definitions drawable_settings(config::Resource resource, const Plan& plan) {
    Definitions found;
    for (const config::Definition& setting : config::all_definitions()) {
        if (plan.has_safe_defaults && is_flush_setting(setting.key)) continue;
        if (plan.is_strict && setting.key == settings::unclean_leader_election_enable.key) continue;
        if (setting.resource == resource && can_draw(rule_of(setting), plan))
            found.push_back(&setting);
    }
    return found;
}

std::int32_t started_broker_count(const Scenario& setup) {
    return static_cast<std::int32_t>(setup.brokers.size() - setup.late_brokers.size());
}

// The internal topics must find this many brokers for as long as the run lasts.
std::int64_t internal_replicas_max(const Scenario& setup) {
    return std::min(3, started_broker_count(setup));
}

bool has_key(const Settings& configs, std::string_view key) {
    return std::ranges::count(configs, key, &Settings::value_type::first) > 0;
}

void draw_ensemble_settings(const Plan& plan, std::size_t share, Dice& dice, Scenario& scenario) {
    Settings& configs = scenario.ensemble_configs;
    for (const config::Definition& setting : ensemble_settings()) {
        // On a line with brokers, a key with a dot is one of theirs.
        if (plan.has_brokers && setting.key.find('.') != setting.key.npos) continue;
        if (!can_draw(rule_of(setting), plan)) continue;
        if (dice.percent(std::max(percent_drawn(setting, plan), share)))
            configs.emplace_back(setting.key, draw_value(setting, plan, 1, dice));
    }
    // A server refuses a longest session below the shortest, which by default is two long ticks.
    namespace keys = zookeeper::keys;
    if (has_key(configs, keys::max_session_timeout.key) && !has_key(configs, keys::tick_time.key) &&
        !has_key(configs, keys::min_session_timeout.key))
        configs.emplace_back(keys::min_session_timeout.key, "200");
    // The loads then change the servers of the ensemble. None of them is the super user.
    if (plan.has(Feature::zookeeper_clients) && scenario.ensemble.size() > 2 && dice.percent(30)) {
        put(configs, keys::reconfig_enabled.key, "true");
        put(configs, keys::skip_acl.key, "true");
    }
}

// Some states need several periodic tasks in a row. A segment is only in the store when it was
// copied and then deleted, for example. If each period is drawn alone, one is mostly too long.
void hasten_chores(const Plan& plan, Dice& dice, Settings& configs) {
    constexpr std::pair<Feature, const char*> chores[]{
        {Feature::tiers, settings::remote_log_manager_task_interval_ms.key},
        {Feature::tiers, settings::log_retention_check_interval.key},
        {Feature::deleted_records, settings::log_flush_start_offset_checkpoint_interval.key}};
    for (const auto& [feature, key] : chores) {
        if (!plan.has(feature)) continue;
        const Duration period = dice.magnitude(plan.patience / 12, plan.patience / 4);
        put(configs, key, std::to_string(period.milliseconds()));
    }
}

// Draws one setting of the topic, unless the controller would refuse the value.
class TopicTuner {
public:
    TopicTuner(const Plan& plan, Dice& dice, const Scenario& setup, TopicSpec& topic)
        : plan_(plan), dice_(dice), setup_(setup), topic_(topic) {}

    void set(std::string_view key, const std::string& value) {
        TopicSpec changed = topic_;
        put(changed.configs, std::string(key), value);
        if (is_accepted(setup_, changed, topic_.configs)) topic_ = std::move(changed);
    }

    void draw(std::string_view key) {
        const config::Definition& setting = *config::find(config::Resource::topic, key);
        set(key, draw_value(setting, plan_, topic_.replicas, dice_));
    }

    void compact() {
        set(settings::cleanup_policy.key, "compact");
        roll();
        draw(settings::min_cleanable_dirty_ratio.key);
        if (dice_.percent(60)) draw(settings::delete_retention_ms.key);
    }

    void limit() {
        set(settings::cleanup_policy.key,
            has_compaction(topic_.configs) ? "compact,delete" : "delete");
        roll();
        draw(dice_.percent(65) ? settings::retention_ms.key : settings::retention_bytes.key);
    }

    // The defaults of the brokers may contradict tiers, so the topic then overrides them.
    void tier() {
        put(topic_.configs, settings::cleanup_policy.key, "delete");
        put(topic_.configs, settings::remote_storage_enable.key, "true");
        if (!is_accepted(setup_, topic_)) {
            for (const char* const key : {settings::retention_ms.key,
                                          settings::retention_bytes.key,
                                          settings::remote_copy_lag_ms.key,
                                          settings::remote_copy_lag_bytes.key})
                put(topic_.configs, key, "-1");
        }
        roll();
        draw(dice_.percent(75) ? settings::local_retention_ms.key
                               : settings::local_retention_bytes.key);
    }

    // Some logs have a few long segments, which have room for whole transactions and index entries.
    void roll() {
        if (dice_.percent(60)) return draw(settings::segment_ms.key);
        const Duration length = plan_.busy.front().length();
        set(settings::segment_ms.key,
            std::to_string(dice_.between(length / 6, length / 3).milliseconds()));
    }

private:
    const Plan& plan_;
    Dice& dice_;
    const Scenario& setup_;
    TopicSpec& topic_;
};

TopicSpec draw_bare_topic(const Plan& plan, Dice& dice, const Scenario& setup) {
    TopicSpec topic{.name = unused_name(setup, "t"),
                    .partitions = dice.pick({1, 1, 1, 1, 2, 2, 3})};
    // One partition leaves nothing to assign, and a transaction nothing to keep together.
    const bool needs_several = plan.has_groups() || plan.has(Feature::transactions);
    if (needs_several && topic.partitions == 1 && dice.percent(60)) topic.partitions = 2;
    if (dice.percent(2)) topic.partitions = static_cast<std::int32_t>(dice.between(4, 12));
    if (!plan.has(Feature::replication)) return topic;
    const std::int32_t most = started_broker_count(setup);
    topic.replicas =
        dice.percent(80) ? std::min(most, 3) : static_cast<std::int32_t>(dice.between(1, most));
    if (topic.replicas > 1 && dice.percent(70))
        put(topic.configs, settings::min_insync_replicas.key, "2");
    if (!plan.is_strict && dice.percent(60))
        put(topic.configs, settings::unclean_leader_election_enable.key, "true");
    // A log that is synced at once keeps its promises through every power loss.
    if (dice.percent(15)) put(topic.configs, settings::flush_messages.key, "1");
    return topic;
}

void draw_further_settings(const Plan& plan, Dice& dice, const Scenario& setup, TopicSpec& topic) {
    const std::size_t share = draw_share_of_settings(dice);
    for (const config::Definition* const setting :
         drawable_settings(config::Resource::topic, plan)) {
        if (!has_key(topic.configs, setting->key) && dice.percent(share))
            TopicTuner(plan, dice, setup, topic).draw(setting->key);
    }
    if (topic.replicas == 1 && dice.percent(30))
        put(topic.configs, settings::flush_messages.key, "1");
    // The producer then splits batches, and gives up records in the middle of its sequence.
    if (dice.percent(8))
        put(topic.configs,
            settings::max_message_bytes.key,
            std::to_string(dice.magnitude(200, 1'600)));
    if (dice.percent(25)) TopicTuner(plan, dice, setup, topic).draw(settings::segment_ms.key);
    if (!plan.has_safe_defaults && dice.percent(20))
        TopicTuner(plan, dice, setup, topic).draw(settings::flush_ms.key);
}

}  // namespace

bool has_durable_acks(const Scenario& scenario) {
    const Settings::value_type wanted[]{{settings::glasslog_durable_acks.key, "true"},
                                        {settings::glasslog_defaults.key, "safe"}};
    return std::ranges::find_first_of(scenario.broker_configs, wanted) !=
           scenario.broker_configs.end();
}

void draw_server_settings(const Plan& plan, Dice& dice, Scenario& scenario) {
    const std::size_t share = draw_share_of_settings(dice);
    if (!scenario.ensemble.empty()) draw_ensemble_settings(plan, share, dice, scenario);
    if (!plan.has_brokers) return;
    Settings& configs = scenario.broker_configs;
    if (plan.has(Feature::tiers))
        put(configs, settings::remote_log_storage_system_enable.key, "true");
    if (plan.has_safe_defaults) {
        put(configs, settings::glasslog_defaults.key, "safe");
    } else if (plan.has(Feature::durable_acks)) {
        put(configs, settings::glasslog_durable_acks.key, "true");
    }
    for (const config::Definition* const setting :
         drawable_settings(config::Resource::broker, plan)) {
        // Without these two, the generated members would be refused, and brokers would give up.
        const bool is_needed = setting->key == settings::group_min_session_timeout.key ||
                               setting->key == settings::initial_broker_registration_timeout.key;
        if (!is_needed && !dice.percent(std::max(percent_drawn(*setting, plan), share))) continue;
        configs.emplace_back(setting->key,
                             draw_value(*setting, plan, internal_replicas_max(scenario), dice));
    }
    if (dice.percent(65)) hasten_chores(plan, dice, configs);
    for (const auto& [key, value] : corrections_for(scenario))
        put(configs, key, value);
}

TopicSpec draw_topic(const Plan& plan, Dice& dice, const Scenario& setup) {
    TopicSpec topic = draw_bare_topic(plan, dice, setup);
    draw_further_settings(plan, dice, setup, topic);
    return topic;
}

// There are few topics, so that the features meet in the same log.
void draw_topics(const Plan& plan, Dice& dice, Scenario& scenario) {
    if (!plan.has_brokers) return;
    std::size_t count = dice.percent(70) ? 1 : dice.pick<std::size_t>({2, 2, 2, 3});
    if (plan.has(Feature::tiers) && plan.has(Feature::compaction))
        count = std::max<std::size_t>(count, 2);
    std::vector<TopicSpec>& topics = scenario.topics;
    while (topics.size() < count)
        topics.push_back(draw_bare_topic(plan, dice, scenario));
    if (plan.has(Feature::compaction)) TopicTuner(plan, dice, scenario, topics.back()).compact();
    if (plan.has(Feature::retention))
        TopicTuner(plan, dice, scenario, topics[dice.below(count)]).limit();
    if (plan.has(Feature::tiers)) TopicTuner(plan, dice, scenario, topics.front()).tier();
    for (TopicSpec& topic : topics) {
        // In a log of one segment, DeleteRecords meets no synced record and deletes no file.
        if (plan.has(Feature::deleted_records) &&
            !has_key(topic.configs, settings::segment_ms.key) && dice.percent(65))
            TopicTuner(plan, dice, scenario, topic).roll();
        draw_further_settings(plan, dice, scenario, topic);
    }
}

Settings draw_topic_change(const Plan& plan, Dice& dice, const Scenario& setup, TopicSpec topic) {
    const Settings before = topic.configs;
    TopicTuner tuner(plan, dice, setup, topic);
    const std::size_t choice = dice.below(10);
    const metadata::ConfigValues values(before.begin(), before.end());
    if (choice == 0) {
        tuner.compact();
    } else if (choice == 1) {
        tuner.limit();
    } else if (choice < 5 && has_store(setup)) {
        tuner.set(settings::remote_log_delete_on_disable.key, "true");
        tuner.set(settings::remote_storage_enable.key,
                  config::value_in(values, settings::remote_storage_enable) ? "false" : "true");
    } else if (choice < 4) {
        tuner.draw(plan.is_strict || dice.percent(50)
                       ? settings::min_insync_replicas.key
                       : settings::unclean_leader_election_enable.key);
    } else {
        const std::size_t count = 1 + dice.below(3);
        for (const auto* const setting :
             dice.some(drawable_settings(config::Resource::topic, plan), count))
            tuner.draw(setting->key);
    }
    std::erase_if(topic.configs,
                  [&](const auto& one) { return std::ranges::count(before, one) > 0; });
    return topic.configs;
}

// A setting that needs a restart is changed for all servers, because the relations hold between
// the files of different nodes, too.
SetBrokerStep draw_broker_change(const Plan& plan, Dice& dice, const Scenario& setup) {
    const bool is_dynamic = dice.percent(75);
    Definitions choices = drawable_settings(config::Resource::broker, plan);
    std::erase_if(choices, [&](const config::Definition* setting) {
        return rule_of(*setting).is_fixed || config::applies_at_run_time(*setting) != is_dynamic;
    });
    SetBrokerStep step;
    if (is_dynamic && !has_store(setup) && dice.percent(40)) step.broker = dice.pick(setup.brokers);
    const std::size_t count = 1 + dice.below(3);
    for (const config::Definition* const setting : dice.some(choices, count))
        step.configs.emplace_back(setting->key,
                                  draw_value(*setting, plan, internal_replicas_max(setup), dice));
    Scenario after = setup;
    change_setup(after, step);
    for (const auto& [key, value] : corrections_for(after))
        put(step.configs, key, value);
    return step;
}

std::string draw_group_setting(const Plan& plan, Dice& dice) {
    const Definitions choices = drawable_settings(config::Resource::group, plan);
    const config::Definition& setting = *dice.pick(choices);
    return std::string(setting.key) + "=" + draw_value(setting, plan, 1, dice);
}

}  // namespace glasslog::sim::fuzz
