#include "core/metadata/configs/configs.hpp"

#include "core/metadata/configs/dynamic_keys.hpp"
#include "core/metadata/configs/values.hpp"
#include "core/metadata/image/features.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace glasslog::metadata {

namespace {

const ConfigDefinition* find_in(std::span<const ConfigDefinition> table, std::string_view name) {
    const auto at = std::lower_bound(
        table.begin(),
        table.end(),
        name,
        [](const ConfigDefinition& row, std::string_view key) { return row.name < key; });
    return at == table.end() || at->name != name ? nullptr : &*at;
}

// The unit of a broker setting in milliseconds, by the suffix of its name.
std::int64_t milliseconds_per_unit(std::string_view key) {
    if (key.ends_with(".hours")) return 3'600'000;
    if (key.ends_with(".minutes")) return 60'000;
    return 1;
}

// The value of the broker setting `synonym` in the unit of the topic setting `name`: 3600000 for
// retention.ms with log.retention.hours=1. A negative number of hours means no limit.
std::string in_unit_of(std::string_view name, std::string_view synonym, const std::string& value) {
    const std::int64_t factor = name.ends_with(".ms") ? milliseconds_per_unit(synonym) : 1;
    const std::optional<std::int64_t> number = parse_integer(value);
    if (factor == 1 || !number) return value;
    if (*number < 0) return "-1";
    return std::to_string(*number > INT64_MAX / factor ? INT64_MAX : *number * factor);
}

const std::string* find_value(const ConfigValues& values, std::string_view name) {
    const auto at = values.find(name);
    return at == values.end() ? nullptr : &at->second;
}

// The configurations below that of the topic, highest precedence first.
class BrokerLayers {
public:
    explicit BrokerLayers(const ConfigLayers& layers)
        : own_(layers.image.configs_of(
              {ConfigResourceType::broker, std::to_string(layers.broker.value())})),
          cluster_(layers.image.configs_of({ConfigResourceType::broker, ""})),
          file_(layers.file) {}

    // Adds the values of `key` in these configurations, highest precedence first, without the
    // default.
    void add(std::string_view key, std::vector<ConfigSynonym>& synonyms) const {
        const std::string name(key);
        if (const std::string* value = find_value(own_, key)) {
            synonyms.push_back({name, *value, ConfigSource::dynamic_broker});
        }
        if (const std::string* value = find_value(cluster_, key)) {
            synonyms.push_back({name, *value, ConfigSource::dynamic_default_broker});
        }
        if (const auto at = file_.find(name); at != file_.end()) {
            synonyms.push_back({name, at->second, ConfigSource::static_broker});
        }
    }

    std::set<std::string> dynamic_keys() const {
        std::set<std::string> keys;
        for (const ConfigValues* values : {&own_, &cluster_}) {
            for (const auto& [key, value] : *values)
                keys.insert(key);
        }
        return keys;
    }

private:
    const ConfigValues& own_;
    const ConfigValues& cluster_;
    const StaticConfigs& file_;
};

void add_default(std::string_view key, std::vector<ConfigSynonym>& synonyms) {
    const ConfigDefinition* definition = find_broker_config(key);
    if (definition == nullptr || !definition->default_value) return;
    synonyms.push_back(
        {std::string(key), std::string(*definition->default_value), ConfigSource::default_value});
}

// Brings the value into normal form, and removes the values of sensitive settings.
ConfigEntry finished(const ConfigDefinition& definition, ConfigEntry entry) {
    entry.name = definition.name;
    entry.type = definition.type;
    entry.is_read_only = definition.scope == ConfigScope::read_only;
    entry.is_sensitive = definition.is_sensitive;
    if (entry.value && entry.source != ConfigSource::default_value)
        entry.value = normal_form(definition, *entry.value);
    if (!definition.is_sensitive) return entry;
    entry.value.reset();
    for (ConfigSynonym& synonym : entry.synonyms)
        synonym.value.reset();
    return entry;
}

// A setting whose default can come from broker settings. values: those of the topic or group, which
// are reported with `source`.
ConfigEntry describe_key(const ConfigDefinition& definition,
                         const BrokerLayers& broker,
                         const ConfigValues& values,
                         ConfigSource source) {
    ConfigEntry entry;
    if (const std::string* value = find_value(values, definition.name)) {
        entry.synonyms.push_back({std::string(definition.name), *value, source});
    }
    for (const std::string_view synonym : definition.synonyms) {
        if (!synonym.empty()) broker.add(synonym, entry.synonyms);
    }
    for (const std::string_view synonym : definition.synonyms) {
        if (!synonym.empty()) add_default(synonym, entry.synonyms);
    }
    if (definition.synonyms[0].empty() && definition.default_value) {
        entry.synonyms.push_back({std::string(definition.name),
                                  std::string(*definition.default_value),
                                  ConfigSource::default_value});
    }
    if (!entry.synonyms.empty() && entry.synonyms.front().source != ConfigSource::default_value) {
        const ConfigSynonym& holds = entry.synonyms.front();
        entry.value = in_unit_of(definition.name, holds.name, *holds.value);
        entry.source = holds.source;
    } else if (definition.default_value) {
        entry.value = std::string(*definition.default_value);
    }
    return finished(definition, std::move(entry));
}

ConfigEntry describe_broker_key(const ConfigDefinition& definition, const BrokerLayers& broker) {
    ConfigEntry entry;
    broker.add(definition.name, entry.synonyms);
    add_default(definition.name, entry.synonyms);
    if (!entry.synonyms.empty()) {
        entry.value = entry.synonyms.front().value;
        entry.source = entry.synonyms.front().source;
    }
    return finished(definition, std::move(entry));
}

// A key of the dynamic broker configuration, with at least one value in `synonyms`. An unknown key
// can have a secret value.
ConfigEntry describe_dynamic_key(const std::string& name, std::vector<ConfigSynonym> synonyms) {
    ConfigDefinition definition;
    definition.type = ConfigType::unknown;
    definition.is_sensitive = true;
    if (const ConfigDefinition* known = find_dynamic_broker_config(name)) definition = *known;
    // Kafka reports unknown keys and those of a listener as read-only, although they can change.
    if (definition.name != name) definition.scope = ConfigScope::read_only;
    definition.name = name;
    ConfigEntry entry;
    entry.value = synonyms.front().value;
    entry.source = synonyms.front().source;
    entry.synonyms = std::move(synonyms);
    return finished(definition, std::move(entry));
}

std::int64_t number_of(const std::vector<ConfigEntry>& entries, std::string_view name) {
    const auto at = std::lower_bound(
        entries.begin(),
        entries.end(),
        name,
        [](const ConfigEntry& entry, std::string_view key) { return entry.name < key; });
    CHECK(at != entries.end() && at->name == name, "no topic key {}", name);
    const std::optional<std::int64_t> number = at->value ? parse_integer(*at->value) : std::nullopt;
    // The value in the file can be invalid. The broker reports that at start-up; topics use the
    // default.
    if (number) return *number;
    const ConfigDefinition* definition = find_topic_config(name);
    return parse_integer(definition->default_value.value_or("0")).value_or(0);
}

std::string text_of(const std::vector<ConfigEntry>& entries, std::string_view name) {
    const auto at = std::find_if(entries.begin(), entries.end(), [&](const ConfigEntry& entry) {
        return entry.name == name;
    });
    return at == entries.end() ? std::string() : at->value.value_or("");
}

std::int64_t group_value(const ConfigLayers& layers,
                         const ConfigValues& values,
                         std::string_view key) {
    const ConfigDefinition* definition = find_group_config(key);
    CHECK(definition != nullptr, "unknown group setting {}", key);
    const ConfigEntry entry =
        describe_key(*definition, BrokerLayers(layers), values, ConfigSource::dynamic_group);
    return parse_integer(entry.value.value_or("")).value_or(0);
}

// The definition of a group setting with the limits that the broker sets for it.
ConfigDefinition with_broker_limits(const ConfigLayers& layers, ConfigDefinition definition) {
    const std::string_view group_type = definition.name.substr(0, definition.name.find('.'));
    std::string_view setting = definition.name.substr(group_type.size() + 1);
    if (setting == "num.standby.replicas") setting = "standby.replicas";
    const auto limit = [&](std::string_view end, std::int64_t otherwise) {
        const std::string key = fmt::format("group.{}.{}.{}", group_type, end, setting);
        return find_broker_config(key) == nullptr ? otherwise : broker_number(layers, key);
    };
    definition.bounds.first = limit("min", definition.bounds.first);
    definition.bounds.last = limit("max", definition.bounds.last);
    return definition;
}

}  // namespace

const ConfigDefinition* find_topic_config(std::string_view name) {
    return find_in(topic_config_table(), name);
}

const ConfigDefinition* find_broker_config(std::string_view name) {
    return find_in(broker_config_table(), name);
}

const ConfigDefinition* find_group_config(std::string_view name) {
    return find_in(group_config_table(), name);
}

const ConfigDefinition* find_client_metrics_config(std::string_view name) {
    return find_in(client_metrics_config_table(), name);
}

std::optional<std::string> topic_config_complaint(const ConfigValues& values) {
    for (const auto& [name, value] : values) {
        const ConfigDefinition* definition = find_topic_config(name);
        if (definition == nullptr) return fmt::format("unknown topic setting {}", name);
        if (auto sentence = complaint(*definition, value)) return sentence;
    }
    const std::string* shortest = find_value(values, "min.compaction.lag.ms");
    const std::string* longest = find_value(values, "max.compaction.lag.ms");
    if (shortest != nullptr && longest != nullptr &&
        parse_integer(*shortest).value_or(0) > parse_integer(*longest).value_or(0)) {
        return fmt::format("min.compaction.lag.ms: {} is greater than max.compaction.lag.ms {}",
                           *shortest,
                           *longest);
    }
    return std::nullopt;
}

namespace {

// Kafka 4.4 accepts the setting without the feature, and then writes no dead letters.
std::optional<std::string> dead_letter_complaint(const Image& image, const ConfigValues& values) {
    constexpr std::string_view key = "errors.deadletterqueue.topic.name";
    const std::string* const topic = find_value(values, key);
    if (topic == nullptr || topic->empty()) return std::nullopt;
    if (topic->starts_with("__")) return fmt::format("{} must not start with __", key);
    if (finalized_level(image, share_version) >= 2) return std::nullopt;
    return fmt::format(
        "{} needs share.version=2; upgrade the cluster with: glasslog quorum upgrade "
        "--release-version 4.4",
        key);
}

}  // namespace

std::optional<std::string> group_config_complaint(const ConfigLayers& layers,
                                                  const ConfigValues& values) {
    for (const auto& [name, value] : values) {
        const ConfigDefinition* definition = find_group_config(name);
        if (definition == nullptr) return fmt::format("unknown group setting {}", name);
        if (auto sentence = complaint(with_broker_limits(layers, *definition), value))
            return sentence;
    }
    for (const char* group_type : {"consumer", "share", "streams"}) {
        const std::string session = fmt::format("{}.session.timeout.ms", group_type);
        const std::string heartbeat = fmt::format("{}.heartbeat.interval.ms", group_type);
        if (!values.contains(session) && !values.contains(heartbeat)) continue;
        if (group_value(layers, values, session) <= group_value(layers, values, heartbeat))
            return fmt::format("{} must be greater than {}", session, heartbeat);
    }
    if (auto sentence = dead_letter_complaint(layers.image, values)) return sentence;
    const std::string* start = find_value(values, "share.auto.offset.reset");
    if (start == nullptr || *start == "earliest" || *start == "latest" ||
        parse_reset_duration(*start)) {
        return std::nullopt;
    }
    return "share.auto.offset.reset must be earliest, latest, or a duration like by_duration:PT1H";
}

std::vector<ConfigEntry> describe_topic(const ConfigLayers& layers, const ConfigValues& values) {
    const BrokerLayers broker(layers);
    std::vector<ConfigEntry> entries;
    entries.reserve(topic_config_table().size());
    for (const ConfigDefinition& definition : topic_config_table())
        entries.push_back(describe_key(definition, broker, values, ConfigSource::dynamic_topic));
    return entries;
}

std::vector<ConfigEntry> describe_topic(const ConfigLayers& layers, std::string_view topic) {
    return describe_topic(layers,
                          layers.image.configs_of({ConfigResourceType::topic, std::string(topic)}));
}

std::vector<ConfigEntry> describe_broker(const ConfigLayers& layers) {
    const BrokerLayers broker(layers);
    std::vector<ConfigEntry> entries;
    entries.reserve(broker_config_table().size());
    for (const ConfigDefinition& definition : broker_config_table())
        entries.push_back(describe_broker_key(definition, broker));
    for (const std::string& name : broker.dynamic_keys()) {
        if (find_broker_config(name) != nullptr) continue;
        std::vector<ConfigSynonym> synonyms;
        broker.add(name, synonyms);
        entries.push_back(describe_dynamic_key(name, std::move(synonyms)));
    }
    std::ranges::sort(entries, {}, &ConfigEntry::name);
    return entries;
}

std::vector<ConfigEntry> describe_group(const ConfigLayers& layers, std::string_view group) {
    const BrokerLayers broker(layers);
    const ConfigResource resource{ConfigResourceType::group, std::string(group)};
    const ConfigValues& values = layers.image.configs_of(resource);
    std::vector<ConfigEntry> entries;
    for (const ConfigDefinition& definition : group_config_table())
        entries.push_back(describe_key(definition, broker, values, ConfigSource::dynamic_group));
    return entries;
}

std::vector<ConfigEntry> describe_client_metrics(const ConfigLayers& layers,
                                                 std::string_view name) {
    const BrokerLayers broker(layers);
    const ConfigResource resource{ConfigResourceType::client_metrics, std::string(name)};
    const ConfigValues& values = layers.image.configs_of(resource);
    std::vector<ConfigEntry> entries;
    for (const ConfigDefinition& definition : client_metrics_config_table()) {
        entries.push_back(
            describe_key(definition, broker, values, ConfigSource::dynamic_client_metrics));
        entries.back().synonyms.pop_back();  // Kafka does not list the default here
    }
    return entries;
}

std::vector<ConfigEntry> describe_default_broker(const ConfigLayers& layers) {
    std::vector<ConfigEntry> entries;
    for (const auto& [name, value] : layers.image.configs_of({ConfigResourceType::broker, ""})) {
        const ConfigSource source = ConfigSource::dynamic_default_broker;
        entries.push_back(describe_dynamic_key(name, {{name, value, source}}));
    }
    return entries;
}

namespace {

std::string topic_value(const ConfigLayers& layers, std::string_view topic, std::string_view key) {
    const ConfigDefinition* definition = find_topic_config(key);
    CHECK(definition != nullptr, "unknown topic setting {}", key);
    const auto& values = layers.image.configs_of({ConfigResourceType::topic, std::string(topic)});
    const ConfigEntry entry =
        describe_key(*definition, BrokerLayers(layers), values, ConfigSource::dynamic_topic);
    return entry.value.value_or("");
}

}  // namespace

std::int64_t topic_number(const ConfigLayers& layers,
                          std::string_view topic,
                          std::string_view key) {
    return parse_integer(topic_value(layers, topic, key)).value_or(0);
}

bool topic_flag(const ConfigLayers& layers, std::string_view topic, std::string_view key) {
    return is_true(topic_value(layers, topic, key));
}

namespace {

TopicSettings settings_from(const std::vector<ConfigEntry>& entries) {
    const auto number = [&](std::string_view name) { return number_of(entries, name); };
    const std::string policy = text_of(entries, "cleanup.policy");
    const std::vector<std::string_view> policies = words_of(policy);
    const auto has_policy = [&](std::string_view word) {
        return std::find(policies.begin(), policies.end(), word) != policies.end();
    };
    return {
        .is_deleting = has_policy("delete"),
        .is_compacting = has_policy("compact"),
        .compression_type = text_of(entries, "compression.type"),
        .timestamp_type = text_of(entries, "message.timestamp.type") == "LogAppendTime"
                              ? TimestampType::log_append_time
                              : TimestampType::create_time,
        .timestamp_before_max_ms = number("message.timestamp.before.max.ms"),
        .timestamp_after_max_ms = number("message.timestamp.after.max.ms"),
        .message_bytes_max = number("max.message.bytes"),
        .decompressed_record_bytes_max = number("max.decompressed.message.bytes"),
        .min_insync_replicas = number("min.insync.replicas"),
        .flush_messages = number("flush.messages"),
        .flush_ms = number("flush.ms"),
        .segment_bytes = number("segment.bytes"),
        .segment_ms = number("segment.ms"),
        .segment_jitter_ms = number("segment.jitter.ms"),
        .segment_index_bytes = number("segment.index.bytes"),
        .index_interval_bytes = number("index.interval.bytes"),
        .retention_ms = number("retention.ms"),
        .retention_bytes = number("retention.bytes"),
        .file_delete_delay_ms = number("file.delete.delay.ms"),
        .preallocate = is_true(text_of(entries, "preallocate")),
        .leader_throttled_replicas = text_of(entries, "leader.replication.throttled.replicas"),
        .follower_throttled_replicas = text_of(entries, "follower.replication.throttled.replicas"),
        .is_tiered = is_true(text_of(entries, "remote.storage.enable")),
        .is_copy_disabled = is_true(text_of(entries, "remote.log.copy.disable")),
        .deletes_on_disable = is_true(text_of(entries, "remote.log.delete.on.disable")),
        .local_retention_ms = number("local.retention.ms"),
        .local_retention_bytes = number("local.retention.bytes")};
}

struct RetentionPair {
    std::string_view unit;
    std::int64_t local = -2;
    std::int64_t total = -1;
};

std::optional<std::string> local_retention_complaint(const RetentionPair& pair,
                                                     const TopicSettings& settings) {
    if (pair.local == -2 || pair.local == pair.total) return std::nullopt;
    if (pair.total >= 0 && (pair.local == -1 || pair.local > pair.total)) {
        return fmt::format("local.retention.{0}: {1} is more than retention.{0} {2}; lower it",
                           pair.unit,
                           pair.local,
                           pair.total);
    }
    if (!settings.is_copy_disabled) return std::nullopt;
    return fmt::format(
        "local.retention.{0}: with remote.log.copy.disable=true, new records stay on the local "
        "disk until retention.{0}; set it to -2",
        pair.unit);
}

}  // namespace

TopicSettings topic_settings(const ConfigLayers& layers, std::string_view topic) {
    TopicSettings settings = settings_from(describe_topic(layers, topic));
    // A default of the brokers can change after the topic was checked. Compaction would rewrite a
    // segment during its upload, and drop tombstones and markers whose records are in the store.
    if (settings.is_tiered) settings.is_compacting = false;
    // Replicas delete synced segments because of its records, so no record of it may be lost.
    if (topic == remote_log_metadata_topic) {
        settings.flush_messages = 1;
        settings.is_deleting = settings.is_compacting = false;
    }
    return settings;
}

std::optional<std::string> tiering_complaint(const ConfigLayers& layers,
                                             const TopicConfigChange& change) {
    const auto is_set = [](const ConfigValues& values, const std::string& key) {
        const std::string* const value = find_value(values, key);
        return value != nullptr && is_true(*value);
    };
    if (!is_set(change.after, "remote.storage.enable")) {
        if (!is_set(change.before, "remote.storage.enable") ||
            is_set(change.after, "remote.log.delete.on.disable"))
            return std::nullopt;
        return "remote.storage.enable: turning it off deletes the records in the store; confirm "
               "this with remote.log.delete.on.disable=true, or keep them readable with "
               "remote.log.copy.disable=true";
    }
    const auto enabled = layers.file.find("remote.log.storage.system.enable");
    if (enabled == layers.file.end() || !is_true(enabled->second)) {
        return "remote.storage.enable: tiered storage is disabled; start all brokers and "
               "controllers with remote.log.storage.system.enable=true";
    }
    if (is_internal_topic(change.topic) || change.topic == remote_log_metadata_topic)
        return "remote.storage.enable: an internal topic cannot be tiered";
    const TopicSettings settings = settings_from(describe_topic(layers, change.after));
    if (settings.is_compacting)
        return "remote.storage.enable: a compacted topic cannot be tiered; use "
               "cleanup.policy=delete";
    const RetentionPair time{"ms", settings.local_retention_ms, settings.retention_ms};
    if (auto sentence = local_retention_complaint(time, settings)) return sentence;
    return local_retention_complaint(
        {"bytes", settings.local_retention_bytes, settings.retention_bytes},
        settings);
}

std::string broker_text(const ConfigLayers& layers, std::string_view key) {
    const ConfigDefinition* definition = find_broker_config(key);
    CHECK(definition != nullptr, "unknown broker setting {}", key);
    return describe_broker_key(*definition, BrokerLayers(layers)).value.value_or("");
}

std::int64_t broker_number(const ConfigLayers& layers, std::string_view key) {
    return parse_integer(broker_text(layers, key)).value_or(0);
}

bool broker_flag(const ConfigLayers& layers, std::string_view key) {
    return is_true(broker_text(layers, key));
}

}  // namespace glasslog::metadata
