#include "core/config/modes.hpp"

#include "core/config/declarations.hpp"
#include "core/config/settings/groups.hpp"
#include "core/config/settings/topics.hpp"
#include "core/config/settings/transactions.hpp"
#include "core/config/settings/zookeeper_mode.hpp"
#include "core/config/values.hpp"

#include <algorithm>
#include <vector>

namespace glasslog::config {
namespace {

// The overhead of one message in the oldest format.
constexpr std::int64_t segment_bytes_min = 14;

constexpr settings::TopicSetting<Text> message_format_version{
    .key = "message.format.version",
    .default_value = "3.0-IV1",
    .effect = Effect::none,
    .synonyms = {"log.message.format.version"},
    .about = "Kafka 2 stores records in the format of this release."};

constexpr settings::TopicSetting<bool> message_downconversion_enable{
    .key = "message.downconversion.enable",
    .default_value = true,
    .effect = Effect::none,
    .synonyms = {"log.message.downconversion.enable"},
    .about = "Kafka converts records for consumers from before version 0.11."};

// clang-format off
constexpr IgnoredSetting removed_rows[] = {
    {"control.plane.listener.name", Type::string, nullptr, Scope::read_only,
     "Kafka's controller sends its requests to this listener."},
    {"controlled.shutdown.max.retries", Type::int32, "3", Scope::read_only,
     "Kafka asks the controller this often to move the leaders of a broker that stops."},
    {"controlled.shutdown.retry.backoff.ms", Type::int64, "5000", Scope::read_only,
     "Kafka waits this long before it asks the controller again to move leaders."},
    {"inter.broker.protocol.version", Type::string, "3.9-IV0", Scope::read_only,
     "Kafka's brokers use the requests of this release among themselves."},
    {"leader.imbalance.per.broker.percentage", Type::int32, "10", Scope::read_only,
     "Kafka moves leaders back to a broker that has lost more than this share of them."},
    {"offsets.commit.required.acks", Type::int16, "-1", Scope::read_only,
     "Kafka confirms a commit of offsets with these acknowledgements."},
    {"zookeeper.max.in.flight.requests", Type::int32, "10", Scope::read_only,
     "Kafka sends at most this many requests to ZooKeeper without a reply."},
    {"zookeeper.ssl.client.enable", Type::boolean, "false", Scope::read_only,
     "Kafka connects to ZooKeeper with TLS. Only false is accepted."},
    {"zookeeper.sync.time.ms", Type::int32, "2000", Scope::read_only,
     "Kafka 2 accepts this setting, and does not read it either."},
};
// clang-format on

// Adds a setting of topics, and the broker setting that gives its default.
void add_with_synonym(const Definition& topic, std::vector<Definition>& all) {
    all.push_back(topic);
    Definition& broker = all.emplace_back(topic);
    broker.key = topic.synonyms.front();
    broker.resource = Resource::broker;
    broker.synonyms = {};
    broker.relation = Relation::default_of_topics;
    broker.related_key = topic.key;
}

std::vector<Definition> collect_differences() {
    std::vector<Definition> all;
    Definition segment = *find(Resource::topic, settings::segment_bytes.key);
    segment.bounds.first = segment_bytes_min;
    Definition future = *find(Resource::topic, settings::message_timestamp_after_max_ms.key);
    future.default_value = std::int64_t{INT64_MAX};
    for (const Definition& topic : {segment,
                                    future,
                                    definition_of(message_timestamp_difference_max_ms, ""),
                                    definition_of(message_format_version, ""),
                                    definition_of(message_downconversion_enable, "")})
        add_with_synonym(topic, all);
    for (const auto& internal :
         {settings::offsets_topic_segment_bytes, settings::transaction_state_log_segment_bytes})
        all.emplace_back(*find(Resource::broker, internal.key)).bounds.first = segment_bytes_min;
    for (const IgnoredSetting& removed : removed_rows) {
        all.push_back({.key = removed.key,
                       .type = removed.type,
                       .default_value = literal_of(removed.default_value),
                       .effect = Effect::none,
                       .about = removed.about.text});
    }
    return all;
}

// It never changes, so all threads can share it.
struct ZooKeeperCatalogue {
    ZooKeeperCatalogue() {
        for (const Definition& one : differences)
            by_key.emplace(std::pair(one.resource, one.key), &one);
        for (const Definition& one : all_definitions()) {
            const bool is_of_mode = one.section == settings::zookeeper_mode_title.text;
            if (is_of_mode || find(one.resource, one.key) != nullptr)
                by_key.emplace(std::pair(one.resource, one.key), &one);
        }
        for (const auto& [key, one] : by_key)
            listed[one->resource].push_back(one);
    }

    const std::vector<Definition> differences = collect_differences();
    std::map<std::pair<Resource, std::string_view>, const Definition*> by_key;
    std::map<Resource, std::vector<const Definition*>> listed;
};

const ZooKeeperCatalogue& zookeeper_catalogue() {
    static const ZooKeeperCatalogue catalogue;
    return catalogue;
}

}  // namespace

Mode mode_of(const std::map<std::string, std::string>& file) {
    return value_in(file, settings::zookeeper_connect).empty() ? Mode::kraft : Mode::zookeeper;
}

const Definition& in_mode(const Definition& definition, Mode mode) {
    const Definition* const own = find(definition.resource, definition.key, mode);
    return own == nullptr ? definition : *own;
}

std::span<const Definition* const> listed(Resource resource, Mode mode) {
    if (mode == Mode::kraft) return listed(resource);
    const auto& lists = zookeeper_catalogue().listed;
    const auto found = lists.find(resource);
    if (found == lists.end()) return {};
    return found->second;
}

const Definition* find(Resource resource, std::string_view key, Mode mode) {
    if (mode == Mode::kraft) return find(resource, key);
    const auto& by_key = zookeeper_catalogue().by_key;
    const auto found = by_key.find({resource, key});
    return found == by_key.end() ? nullptr : found->second;
}

std::span<const Definition> settings_of_kafka_3() {
    return zookeeper_catalogue().differences;
}

}  // namespace glasslog::config
