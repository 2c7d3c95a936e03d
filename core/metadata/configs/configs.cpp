#include "core/metadata/configs/configs.hpp"

#include "core/config/defaults.hpp"
#include "core/config/settings/groups.hpp"
#include "core/config/settings/logs.hpp"
#include "core/config/settings/share_groups.hpp"
#include "core/config/settings/streams_groups.hpp"
#include "core/config/settings/tiered_storage.hpp"
#include "core/config/settings/topics.hpp"
#include "core/metadata/image/features.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <span>

namespace glasslog::metadata {

namespace {

// The value of the broker setting `synonym` in the unit of the topic setting `name`: 3600000 for
// retention.ms with log.retention.hours=1. A negative number of hours means no limit.
std::string in_unit_of(std::string_view name, std::string_view synonym, const std::string& value) {
    const std::int64_t factor = name.ends_with(".ms") ? config::milliseconds_per_unit(synonym) : 1;
    const std::optional<std::int64_t> number = config::parse_integer(value);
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

    config::Mode mode() const { return config::mode_of(file_); }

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

    // Returns the first of the values that add() would add, or nullptr.
    const std::string* find(std::string_view key) const {
        if (const std::string* value = find_value(own_, key)) return value;
        if (const std::string* value = find_value(cluster_, key)) return value;
        const auto at = file_.find(std::string(key));
        return at == file_.end() ? nullptr : &at->second;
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

void add_default(std::string_view key, config::Mode mode, std::vector<ConfigSynonym>& synonyms) {
    const config::Definition* definition = config::find(ConfigResourceType::broker, key, mode);
    if (auto value = config::text_of(definition->default_value))
        synonyms.push_back({std::string(key), std::move(value), ConfigSource::default_value});
}

// Brings the value into normal form, and removes the values of sensitive settings. The synonyms
// repeat the value, so a client that asked for them could otherwise still read a password.
ConfigEntry finished(const config::Definition& definition, ConfigEntry entry) {
    entry.name = definition.key;
    entry.type = definition.type;
    entry.is_read_only = definition.scope == config::Scope::read_only ||
                         definition.scope == config::Scope::file_only;
    entry.is_sensitive = definition.is_sensitive();
    entry.definition = &definition;
    if (entry.value && entry.source != ConfigSource::default_value)
        entry.value = config::normal_form(definition, *entry.value);
    if (!entry.is_sensitive) return entry;
    entry.value.reset();
    for (ConfigSynonym& synonym : entry.synonyms)
        synonym.value.reset();
    return entry;
}

// Returns the value of a setting in the first layer that has it, or nothing if the default applies.
std::optional<std::string> first_configured(std::string_view key,
                                            std::span<const config::Text> synonyms,
                                            const BrokerLayers& broker,
                                            const ConfigValues& values) {
    if (const std::string* value = find_value(values, key)) return *value;
    for (const char* const synonym : synonyms) {
        const std::string* const value = synonym == nullptr ? nullptr : broker.find(synonym);
        if (value != nullptr) return in_unit_of(key, synonym, *value);
    }
    return std::nullopt;
}

// A setting whose default can come from broker settings. values: those of the topic or group, which
// are reported with `source`.
ConfigEntry describe_key(const config::Definition& definition,
                         const BrokerLayers& broker,
                         const ConfigValues& values,
                         ConfigSource source) {
    ConfigEntry entry;
    if (const std::string* value = find_value(values, definition.key)) {
        entry.synonyms.push_back({std::string(definition.key), *value, source});
    }
    for (const char* const synonym : definition.synonyms) {
        if (synonym != nullptr) broker.add(synonym, entry.synonyms);
    }
    for (const char* const synonym : definition.synonyms) {
        if (synonym != nullptr) add_default(synonym, broker.mode(), entry.synonyms);
    }
    entry.value = config::text_of(definition.default_value);
    if (definition.synonyms.front() == nullptr && entry.value) {
        entry.synonyms.push_back(
            {std::string(definition.key), entry.value, ConfigSource::default_value});
    }
    if (auto value = first_configured(definition.key, definition.synonyms, broker, values)) {
        entry.value = std::move(value);
        entry.source = entry.synonyms.front().source;
    }
    return finished(definition, std::move(entry));
}

ConfigEntry describe_broker_key(const config::Definition& definition, const BrokerLayers& broker) {
    ConfigEntry entry;
    broker.add(definition.key, entry.synonyms);
    add_default(definition.key, broker.mode(), entry.synonyms);
    if (!entry.synonyms.empty()) {
        entry.value = entry.synonyms.front().value;
        entry.source = entry.synonyms.front().source;
    }
    return finished(definition, std::move(entry));
}

// A key of the dynamic broker configuration, with at least one value in `synonyms`. An unknown key
// can have a secret value.
ConfigEntry describe_dynamic_key(const std::string& name, std::vector<ConfigSynonym> synonyms) {
    const config::Definition* const known =
        config::find_alterable(ConfigResourceType::broker, name);
    config::Definition definition = known == nullptr ? config::Definition() : *known;
    // Kafka reports unknown keys and those of a listener as read-only, although they can change.
    if (definition.key != name) definition.scope = config::Scope::read_only;
    definition.key = name;
    ConfigEntry entry;
    entry.value = synonyms.front().value;
    entry.source = synonyms.front().source;
    entry.synonyms = std::move(synonyms);
    entry = finished(definition, std::move(entry));
    entry.definition = known;
    return entry;
}

// Returns the text that describe_topic() has for a setting, unless that is the default.
std::optional<std::string> topic_text(std::string_view key,
                                      std::span<const config::Text> synonyms,
                                      const BrokerLayers& broker,
                                      const ConfigValues& values) {
    const std::optional<std::string> text = first_configured(key, synonyms, broker, values);
    if (!text) return std::nullopt;
    return config::normal_form(*config::find(ConfigResourceType::topic, key, broker.mode()), *text);
}

std::int64_t group_number(const ConfigLayers& layers,
                          const ConfigValues& values,
                          std::string_view key) {
    const config::Definition& definition = *config::find(ConfigResourceType::group, key);
    const ConfigEntry entry =
        describe_key(definition, BrokerLayers(layers), values, ConfigSource::dynamic_group);
    return config::parse_integer(entry.value.value_or("")).value_or(0);
}

// The definition of a group setting with the limits that the broker sets for it.
config::Definition with_broker_limits(const ConfigLayers& layers, config::Definition definition) {
    const auto apply = [&](const config::GroupLimit& limit, std::int64_t& bound) {
        if (limit.key == nullptr) return;
        bound = config::parse_integer(configured_for_broker(layers, limit.key).value_or(""))
                    .value_or(limit.default_value);
    };
    apply(definition.per_group.lowest, definition.bounds.first);
    apply(definition.per_group.highest, definition.bounds.last);
    return definition;
}

}  // namespace

std::optional<std::string> topic_config_complaint(const ConfigValues& values, config::Mode mode) {
    for (const auto& [name, value] : values) {
        const config::Definition* definition = config::find(ConfigResourceType::topic, name, mode);
        if (definition == nullptr) return fmt::format("unknown topic setting {}", name);
        if (auto sentence = config::complaint(*definition, value)) return sentence;
    }
    const std::string* shortest = find_value(values, settings::min_compaction_lag_ms.key);
    const std::string* longest = find_value(values, settings::max_compaction_lag_ms.key);
    if (shortest != nullptr && longest != nullptr &&
        config::parse_integer(*shortest).value_or(0) >
            config::parse_integer(*longest).value_or(0)) {
        return fmt::format("min.compaction.lag.ms: {} is greater than max.compaction.lag.ms {}",
                           *shortest,
                           *longest);
    }
    return std::nullopt;
}

namespace {

// Kafka 4.4 accepts the setting without the feature, and then writes no dead letters.
std::optional<std::string> dead_letter_complaint(const Image& image, const ConfigValues& values) {
    constexpr std::string_view key = settings::errors_deadletterqueue_topic_name.key;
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
        const config::Definition* definition = config::find(ConfigResourceType::group, name);
        if (definition == nullptr) return fmt::format("unknown group setting {}", name);
        if (auto sentence = config::complaint(with_broker_limits(layers, *definition), value))
            return sentence;
    }
    constexpr std::pair<const char*, const char*> sessions_and_heartbeats[] = {
        {settings::group_consumer_session_timeout.per_group.key,
         settings::group_consumer_heartbeat_interval.per_group.key},
        {settings::group_share_session_timeout.per_group.key,
         settings::group_share_heartbeat_interval.per_group.key},
        {settings::group_streams_session_timeout.per_group.key,
         settings::group_streams_heartbeat_interval.per_group.key}};
    for (const auto& [session, heartbeat] : sessions_and_heartbeats) {
        if (!values.contains(session) && !values.contains(heartbeat)) continue;
        if (group_number(layers, values, session) <= group_number(layers, values, heartbeat))
            return fmt::format("{} must be greater than {}", session, heartbeat);
    }
    return dead_letter_complaint(layers.image, values);
}

std::vector<ConfigEntry> describe_topic(const ConfigLayers& layers, const ConfigValues& values) {
    const BrokerLayers broker(layers);
    std::vector<ConfigEntry> entries;
    entries.reserve(config::listed(ConfigResourceType::topic).size());
    for (const config::Definition* definition :
         config::listed(ConfigResourceType::topic, broker.mode()))
        entries.push_back(describe_key(*definition, broker, values, ConfigSource::dynamic_topic));
    return entries;
}

std::vector<ConfigEntry> describe_topic(const ConfigLayers& layers, std::string_view topic) {
    return describe_topic(layers,
                          layers.image.configs_of({ConfigResourceType::topic, std::string(topic)}));
}

std::vector<ConfigEntry> describe_broker(const ConfigLayers& layers) {
    const BrokerLayers broker(layers);
    std::vector<ConfigEntry> entries;
    entries.reserve(config::listed(ConfigResourceType::broker).size());
    for (const config::Definition* definition :
         config::listed(ConfigResourceType::broker, broker.mode()))
        entries.push_back(describe_broker_key(*definition, broker));
    for (const std::string& name : broker.dynamic_keys()) {
        if (config::find(ConfigResourceType::broker, name, broker.mode()) != nullptr) continue;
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
    for (const config::Definition* definition : config::listed(ConfigResourceType::group))
        entries.push_back(describe_key(*definition, broker, values, ConfigSource::dynamic_group));
    ConfigEntry& isolation = *std::ranges::find(entries,
                                                std::string(settings::share_isolation_level.key),
                                                &ConfigEntry::name);
    if (isolation.source == ConfigSource::default_value && config::has_safe_defaults(layers.file))
        isolation.value = isolation.synonyms.front().value = "read_committed";
    return entries;
}

std::vector<ConfigEntry> describe_client_metrics(const ConfigLayers& layers,
                                                 std::string_view name) {
    const BrokerLayers broker(layers);
    const ConfigResource resource{ConfigResourceType::client_metrics, std::string(name)};
    const ConfigValues& values = layers.image.configs_of(resource);
    std::vector<ConfigEntry> entries;
    for (const config::Definition* definition :
         config::listed(ConfigResourceType::client_metrics)) {
        entries.push_back(
            describe_key(*definition, broker, values, ConfigSource::dynamic_client_metrics));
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

std::optional<std::string> configured_for_topic(const ConfigLayers& layers,
                                                std::string_view topic,
                                                std::string_view key) {
    const config::Definition& definition = *config::find(ConfigResourceType::topic, key);
    const auto& values = layers.image.configs_of({ConfigResourceType::topic, std::string(topic)});
    return topic_text(key, definition.synonyms, BrokerLayers(layers), values);
}

std::optional<std::string> configured_for_broker(const ConfigLayers& layers, std::string_view key) {
    // The cluster stores a key that it does not list without checking it, so only the file counts.
    // An operator who changes a setting without an effect at run time is warned, and relies on
    // that.
    const auto* const alterable = config::find_alterable(ConfigResourceType::broker, key);
    if (alterable == nullptr || alterable->effect == config::Effect::after_restart ||
        alterable->effect == config::Effect::from_file) {
        const auto found = layers.file.find(std::string(key));
        return found == layers.file.end() ? std::nullopt : std::optional(found->second);
    }
    const std::string* const value = BrokerLayers(layers).find(key);
    return value == nullptr ? std::nullopt : std::optional(*value);
}

namespace {

TopicSettings settings_from(const ConfigLayers& layers, const ConfigValues& values) {
    const BrokerLayers broker(layers);
    const auto value = [&](const auto& setting) {
        const auto text = topic_text(setting.key, setting.synonyms, broker, values);
        return config::value_of(setting, text ? &*text : nullptr);
    };
    const auto timestamp_limit = [&](const auto& setting) {
        const bool has_older_key = broker.mode() == config::Mode::zookeeper &&
                                   !topic_text(setting.key, setting.synonyms, broker, values);
        return value(has_older_key ? config::message_timestamp_difference_max_ms : setting);
    };
    const std::string policy = value(settings::cleanup_policy);
    const std::vector<std::string_view> policies = config::words_of(policy);
    const auto has_policy = [&](std::string_view word) {
        return std::find(policies.begin(), policies.end(), word) != policies.end();
    };
    return {.is_deleting = has_policy("delete"),
            .is_compacting = has_policy("compact"),
            .compression_type = value(settings::compression_type),
            .timestamp_type = value(settings::message_timestamp_type) == "LogAppendTime"
                                  ? TimestampType::log_append_time
                                  : TimestampType::create_time,
            .timestamp_before_max_ms = timestamp_limit(settings::message_timestamp_before_max_ms),
            .timestamp_after_max_ms = timestamp_limit(settings::message_timestamp_after_max_ms),
            .message_bytes_max = value(settings::max_message_bytes),
            .decompressed_record_bytes_max = value(settings::max_decompressed_message_bytes),
            .min_insync_replicas = value(settings::min_insync_replicas),
            .flush_messages = value(settings::flush_messages),
            .flush_ms = value(settings::flush_ms),
            .segment_bytes = value(settings::segment_bytes),
            .segment_ms = value(settings::segment_ms),
            .segment_jitter_ms = value(settings::segment_jitter_ms),
            .segment_index_bytes = value(settings::segment_index_bytes),
            .index_interval_bytes = value(settings::index_interval_bytes),
            .retention_ms = value(settings::retention_ms),
            .retention_bytes = value(settings::retention_bytes),
            .file_delete_delay_ms = value(settings::file_delete_delay_ms),
            .leader_throttled_replicas = value(settings::leader_replication_throttled_replicas),
            .follower_throttled_replicas = value(settings::follower_replication_throttled_replicas),
            .is_tiered = value(settings::remote_storage_enable),
            .is_copy_disabled = value(settings::remote_log_copy_disable),
            .deletes_on_disable = value(settings::remote_log_delete_on_disable),
            .local_retention_ms = value(settings::local_retention_ms),
            .local_retention_bytes = value(settings::local_retention_bytes)};
}

// A flush setting that somebody wrote keeps Kafka's meaning, unless durability is written too.
bool has_durable_acks(const ConfigLayers& layers, std::string_view topic) {
    if (layers.file.contains(settings::glasslog_durable_acks.key))
        return config::value_in(layers.file, settings::glasslog_durable_acks);
    return config::has_safe_defaults(layers.file) &&
           !configured_for_topic(layers, topic, settings::flush_messages.key) &&
           !configured_for_topic(layers, topic, settings::flush_ms.key);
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

// The internal topics are as durable as any topic that they coordinate. Otherwise a power loss
// could keep the records of a transaction and lose its outcome, or the offsets that it has
// committed.
bool has_synced_topic(const Image& image) {
    bool has_one = false;
    image.configs.for_each([&](const ConfigResource& resource, const ConfigValuesPtr& values) {
        if (has_one || resource.type != ConfigResourceType::topic) return;
        has_one = resource.name != remote_log_metadata_topic &&
                  config::value_in(*values, settings::flush_messages) == 1;
    });
    return has_one;
}

TopicSettings topic_settings(const ConfigLayers& layers, std::string_view topic) {
    TopicSettings settings =
        settings_from(layers,
                      layers.image.configs_of({ConfigResourceType::topic, std::string(topic)}));
    // tiering_complaint() refuses a compacted topic, but the brokers' default policy can become
    // `compact` later. Suppose that a record is in the store, and its tombstone is still local.
    // Compaction would drop the tombstone and never reach the record, so the deleted key would
    // return. Every replica takes its settings from here; log_config() asserts it.
    if (settings.is_tiered) settings.is_compacting = false;
    // A replica deletes a local segment when this topic says that the store has a copy. If a power
    // loss, retention or compaction then removed that record, nobody could find the only copy. So
    // each record is synced, and all are kept, whatever an operator has set.
    if (topic == remote_log_metadata_topic) {
        settings.flush_messages = 1;
        settings.is_deleting = settings.is_compacting = false;
    }
    if (has_durable_acks(layers, topic) ||
        (is_internal_topic(topic) && has_synced_topic(layers.image)))
        settings.flush_messages = 1;
    // A share coordinator deletes old snapshots some minutes after it has written new ones. If
    // these were still only in memory, a power loss would leave their groups without any state.
    if (topic == share_state_topic)
        settings.flush_ms = std::min(settings.flush_ms, share_state_flush_ms_max);
    return settings;
}

std::optional<std::string> default_retention_complaint(const ConfigLayers& layers,
                                                       const ConfigResource& resource,
                                                       ConfigValues after) {
    const auto conflict_in = [&](const Image& image) {
        const BrokerLayers broker({image, layers.file, layers.broker});
        const auto value = [&](const auto& setting) {
            const auto text = first_configured(setting.key, setting.synonyms, broker, {});
            return config::parse_integer(text.value_or("")).value_or(setting.default_value);
        };
        const RetentionPair time{"ms",
                                 value(settings::local_retention_ms),
                                 value(settings::retention_ms)};
        if (auto sentence = local_retention_complaint(time, {})) return sentence;
        return local_retention_complaint(
            {"bytes", value(settings::local_retention_bytes), value(settings::retention_bytes)},
            {});
    };
    Image changed;
    changed.configs =
        layers.image.configs.with(resource, std::make_shared<const ConfigValues>(std::move(after)));
    const auto conflict = conflict_in(changed);
    if (!conflict || conflict == conflict_in(layers.image)) return std::nullopt;
    return "the default of " + *conflict;
}

std::optional<std::string> tiering_complaint(const ConfigLayers& layers,
                                             const TopicConfigChange& change) {
    if (!config::value_in(change.after, settings::remote_storage_enable)) {
        if (!config::value_in(change.before, settings::remote_storage_enable) ||
            config::value_in(change.after, settings::remote_log_delete_on_disable))
            return std::nullopt;
        return "remote.storage.enable: turning it off deletes the records in the store; confirm "
               "this with remote.log.delete.on.disable=true, or keep them readable with "
               "remote.log.copy.disable=true";
    }
    if (!config::value_in(layers.file, settings::remote_log_storage_system_enable)) {
        return "remote.storage.enable: tiered storage is disabled; start all brokers and "
               "controllers with remote.log.storage.system.enable=true";
    }
    if (is_internal_topic(change.topic) || change.topic == remote_log_metadata_topic)
        return "remote.storage.enable: an internal topic cannot be tiered";
    const TopicSettings settings = settings_from(layers, change.after);
    if (settings.is_compacting)
        return "remote.storage.enable: a compacted topic cannot be tiered; use "
               "cleanup.policy=delete";
    const RetentionPair time{"ms", settings.local_retention_ms, settings.retention_ms};
    if (auto sentence = local_retention_complaint(time, settings)) return sentence;
    return local_retention_complaint(
        {"bytes", settings.local_retention_bytes, settings.retention_bytes},
        settings);
}

}  // namespace glasslog::metadata
