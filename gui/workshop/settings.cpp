#include "gui/workshop/settings.hpp"

#include "core/config/advice.hpp"
#include "core/config/settings/controllers.hpp"
#include "core/config/settings/groups.hpp"
#include "core/config/settings/replication.hpp"
#include "core/config/settings/topics.hpp"
#include "core/config/values.hpp"
#include "sim/language/load_options.hpp"
#include "sim/language/server_properties.hpp"
#include "sim/language/setup.hpp"

#include <algorithm>
#include <span>
#include <utility>

namespace glasslog::gui::workshop {
namespace {

using FeaturedKeys = std::span<const char* const>;

// A beginner sees the effect of these on the stage.
constexpr const char* featured_topic_keys[] = {settings::min_insync_replicas.key,
                                               settings::unclean_leader_election_enable.key,
                                               settings::retention_ms.key,
                                               settings::retention_bytes.key,
                                               settings::cleanup_policy.key,
                                               settings::segment_ms.key,
                                               settings::segment_bytes.key,
                                               settings::flush_messages.key,
                                               settings::delete_retention_ms.key,
                                               settings::max_message_bytes.key};
constexpr const char* featured_broker_keys[] = {settings::min_insync_replicas.key,
                                                settings::unclean_leader_election_enable.key,
                                                settings::replica_lag_time_max.key,
                                                settings::broker_session_timeout.key,
                                                settings::auto_leader_rebalance_enable.key,
                                                settings::group_initial_rebalance_delay.key};

// The catalogue explains settings to operators, and only in English. These are for beginners.
constexpr std::pair<std::string_view, const char*> featured_sentences[] = {
    {"partitions",
     tr_later("Into how many parts the topic is split. Each record goes to one of them.")},
    {"replicas", tr_later("How many brokers keep a copy of each partition.")},
    {settings::offsets_retention_minutes.key,
     tr_later("For how many minutes the bookmarks of an empty group are kept.")},
    {settings::min_insync_replicas.key,
     tr_later("With acks=all, a write fails while fewer replicas than this are in sync.")},
    {settings::unclean_leader_election_enable.key,
     tr_later("Lets a replica that is behind become the leader if no other can. Confirmed records "
              "can then be lost.")},
    {settings::retention_ms.key,
     tr_later("A segment is deleted once all its records are older than this many milliseconds. "
              "With -1, they stay for ever.")},
    {settings::retention_bytes.key,
     tr_later("Old segments are deleted as long as this many bytes remain in the partition. With "
              "-1, there is no limit.")},
    {settings::cleanup_policy.key,
     tr_later("With delete, old segments are removed. With compact, the newest record of each key "
              "stays.")},
    {settings::segment_ms.key,
     tr_later("After this many milliseconds, the next record begins a new segment.")},
    {settings::segment_bytes.key, tr_later("When a segment has this size, a new one begins.")},
    {settings::flush_messages.key,
     tr_later("After this many records, the broker waits until they are on its disk.")},
    {settings::delete_retention_ms.key,
     tr_later("For how many milliseconds compaction keeps a tombstone.")},
    {settings::max_message_bytes.key,
     tr_later("The size of the largest batch of records that the topic accepts.")},
    {settings::replica_lag_time_max.key,
     tr_later(
         "A follower that stays behind for this many milliseconds no longer counts as in sync.")},
    {settings::broker_session_timeout.key,
     tr_later("If a broker is silent for this many milliseconds, the controller chooses other "
              "leaders.")},
    {settings::auto_leader_rebalance_enable.key,
     tr_later("From time to time, gives each partition back to its preferred leader.")},
    {settings::group_initial_rebalance_delay.key,
     tr_later("For how many milliseconds an empty group waits for more members, before it shares "
              "out the partitions.")}};

// The options of producers and members. sim/language/load_options.cpp has their values.
constexpr std::pair<std::string_view, const char*> option_sentences[] = {
    {"acks",
     tr_later("Who must have a record before it counts as written: nobody (0), the leader (1), or "
              "all replicas that are in sync.")},
    {"rate",
     tr_later("How many records it sends by itself, such as 2/s. With 0/s, it sends only when you "
              "ask.")},
    {"every", tr_later("The time between two records, such as 5s. It replaces the rate.")},
    {"idempotent",
     tr_later("Numbers the records, so that one that is sent again is not stored twice. This needs "
              "acks=all.")},
    {"linger",
     tr_later("How long a record waits for others, so that they travel together in one batch.")},
    {"in-flight",
     tr_later("How many batches of a partition may wait for an answer at once. With 0, the "
              "producer decides.")},
    {"size", tr_later("The size of a value in bytes, if the producer has no list of values.")},
    {"request-timeout",
     tr_later("How long it waits for the answer of a broker before it tries again.")},
    {"delivery-timeout", tr_later("How long it keeps trying to send a record before it gives up.")},
    {"keys",
     tr_later("The keys of its automatic records, separated by commas. It uses them in turn.")},
    {"values",
     tr_later("The values of its automatic records, separated by commas. It uses them in turn.")},
    {"work", tr_later("The time that it needs to process one record, such as 500ms.")},
    {"batch", tr_later("How many records it takes at once, before it moves the bookmark.")},
    {"commit",
     tr_later("When it moves the bookmark: after processing the records, before that, once a "
              "second (auto), or never.")},
    {"from",
     tr_later("Where it begins in a partition without a bookmark: at the earliest record, or after "
              "the latest.")},
    {"assignor",
     tr_later("The rule by which the group shares out the partitions. All its consumers must have "
              "the same.")},
    {"poll-interval",
     tr_later("If it needs longer than this for one batch, it has to leave the group.")},
    {"fetch-wait",
     tr_later("How long a broker may hold its request while there is no new record.")},
    {"static",
     tr_later("Keeps its partitions during a short restart, so that the group need not share them "
              "out again.")},
    {"read-committed",
     tr_later("Skips the records of transactions that were aborted, and waits for those that are "
              "open.")},
    {"session",
     tr_later("If it is silent for this long, its partitions go to the other consumers.")},
    {"heartbeat", tr_later("How often it reports to the group that it is alive.")}};

std::vector<Setting> settings_of_load(const sim::LoadSpec& load) {
    sim::LoadSpec plain = load;
    if (std::holds_alternative<sim::ProduceLoad>(load.work)) plain.work = sim::ProduceLoad();
    if (std::holds_alternative<sim::MemberLoad>(load.work)) plain.work = sim::MemberLoad();
    const sim::Settings defaults = sim::options_of(plain);
    std::vector<Setting> list;
    for (const auto& [key, value] : sim::options_of(load)) {
        Setting& setting =
            list.emplace_back(Setting{key, value, {}, {}, sim::choices_of(load, key)});
        for (const auto& usual : defaults) {
            if (usual.first == key) setting.usual = usual.second;
        }
        if (const char* const sentence = plain_sentence_of(key)) setting.sentence = sentence;
    }
    return list;
}

Setting setting_from(const config::Definition& definition, const broker::Properties& values) {
    Setting setting;
    setting.key = definition.key;
    setting.usual = config::text_of(definition.own_default)
                        .value_or(config::text_of(definition.default_value).value_or(""));
    const auto given = values.find(setting.key);
    setting.value = given == values.end() ? setting.usual : given->second;
    setting.sentence = config::documentation(definition);
    if (const char* const plain = plain_sentence_of(setting.key)) setting.sentence = plain;
    setting.choices.assign(definition.bounds.words.begin(), definition.bounds.words.end());
    if (definition.type == config::Type::boolean) setting.choices = {"true", "false"};
    return setting;
}

// The featured settings come first, and those that Glasslog only stores come last.
std::vector<Setting> settings_from_catalogue(config::Resource resource,
                                             FeaturedKeys featured,
                                             const broker::Properties& values) {
    std::vector<std::pair<std::ptrdiff_t, const config::Definition*>> ranked;
    for (const config::Definition& one : config::all_definitions()) {
        if (one.resource != resource || one.effect == config::Effect::rejected) continue;
        if (one.is_sensitive() || sim::is_fixed_setting(std::string(one.key))) continue;
        const std::ptrdiff_t place = std::ranges::find(featured, one.key) - featured.begin();
        ranked.emplace_back(one.effect == config::Effect::none ? place + 1 : place, &one);
    }
    std::ranges::stable_sort(ranked, {}, [](const auto& one) { return one.first; });
    std::vector<Setting> list;
    for (const auto& [rank, definition] : ranked)
        list.push_back(setting_from(*definition, values));
    return list;
}

broker::Properties properties_of_cluster(sim::Scenario setup) {
    setup.own_configs.clear();
    return sim::server_properties(setup, setup.brokers.front());
}

// A topic takes what it does not set from the brokers, which may have it in minutes or hours.
broker::Properties properties_of_topic(const sim::TopicSpec& topic, const sim::Scenario& setup) {
    const broker::Properties cluster = properties_of_cluster(setup);
    broker::Properties values(topic.configs.begin(), topic.configs.end());
    for (const config::Definition* const one : config::listed(config::Resource::topic)) {
        for (const char* const synonym : one->synonyms) {
            const auto given = synonym == nullptr ? cluster.end() : cluster.find(synonym);
            if (given == cluster.end()) continue;
            const std::int64_t unit = config::milliseconds_per_unit(synonym);
            const std::int64_t count = config::parse_integer(given->second).value_or(0);
            values.emplace(one->key,
                           unit > 1 && count > 0 ? std::to_string(count * unit) : given->second);
        }
    }
    return values;
}

}  // namespace

const char* plain_sentence_of(std::string_view key) {
    for (const auto& [known, sentence] : featured_sentences) {
        if (known == key) return sentence;
    }
    for (const auto& [known, sentence] : option_sentences) {
        if (known == key) return sentence;
    }
    return nullptr;
}

std::vector<Setting> settings_of(const Part& part, const sim::Scenario& setup) {
    using config::Resource;
    if (setup.brokers.empty()) return {};
    if (part.kind == Part::Kind::cluster) {
        const broker::Properties values = properties_of_cluster(setup);
        return settings_from_catalogue(Resource::broker, featured_broker_keys, values);
    }
    if (part.kind == Part::Kind::broker && std::ranges::count(setup.brokers, part.name) > 0) {
        const broker::Properties values = sim::server_properties(setup, part.name);
        return settings_from_catalogue(Resource::broker, featured_broker_keys, values);
    }
    const sim::TopicSpec* const topic = sim::find_topic(setup, part.name);
    if (part.kind == Part::Kind::topic && topic != nullptr) {
        const broker::Properties values = properties_of_topic(*topic, setup);
        return settings_from_catalogue(Resource::topic, featured_topic_keys, values);
    }
    const bool is_client = part.kind == Part::Kind::producer || part.kind == Part::Kind::consumer;
    const sim::LoadSpec* const load = is_client ? sim::find_load(setup, part.name) : nullptr;
    return load == nullptr ? std::vector<Setting>() : settings_of_load(*load);
}

int min_in_sync_replicas(const std::string& topic, const sim::Scenario& setup) {
    const sim::TopicSpec* const spec = sim::find_topic(setup, topic);
    const broker::Properties values =
        spec == nullptr ? broker::Properties() : properties_of_topic(*spec, setup);
    return config::value_in(values, settings::min_insync_replicas);
}

}  // namespace glasslog::gui::workshop
