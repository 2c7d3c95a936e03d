#include "core/metadata/configs/configs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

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

std::string_view trimmed(std::string_view text) {
    const auto first = text.find_first_not_of(" \t");
    if (first == std::string_view::npos) return {};
    return text.substr(first, text.find_last_not_of(" \t") - first + 1);
}

std::vector<std::string_view> words_of(std::string_view list) {
    std::vector<std::string_view> words;
    if (trimmed(list).empty()) return words;
    for (std::size_t begin = 0; begin <= list.size();) {
        const std::size_t end = std::min(list.find(',', begin), list.size());
        words.push_back(trimmed(list.substr(begin, end - begin)));
        begin = end + 1;
    }
    return words;
}

std::optional<std::int64_t> parse_integer(std::string_view text) {
    text = trimmed(text);
    if (text.starts_with('+')) text.remove_prefix(1);
    std::int64_t value = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
    const bool is_whole = error == std::errc() && end == text.data() + text.size();
    return is_whole && !text.empty() ? std::optional(value) : std::nullopt;
}

bool equals_ignoring_case(std::string_view text, std::string_view lower) {
    return std::equal(text.begin(), text.end(), lower.begin(), lower.end(), [](char a, char b) {
        return (a >= 'A' && a <= 'Z' ? static_cast<char>(a - 'A' + 'a') : a) == b;
    });
}

struct IntegerRange {
    std::int64_t first;
    std::int64_t last;
};

IntegerRange range_of(ConfigType type) {
    if (type == ConfigType::int16) return {INT16_MIN, INT16_MAX};
    if (type == ConfigType::int32) return {INT32_MIN, INT32_MAX};
    return {INT64_MIN, INT64_MAX};
}

std::optional<std::string> integer_complaint(const ConfigDefinition& definition,
                                             std::string_view value) {
    const IntegerRange range = range_of(definition.type);
    const std::optional<std::int64_t> number = parse_integer(value);
    if (!number || *number < range.first || *number > range.last) {
        return fmt::format("{}: '{}' is not a valid integer", definition.name, value);
    }
    if (*number < definition.bounds.first) {
        return fmt::format("{}: {} is less than the minimum {}",
                           definition.name,
                           *number,
                           definition.bounds.first);
    }
    if (*number > definition.bounds.last) {
        return fmt::format("{}: {} is greater than the maximum {}",
                           definition.name,
                           *number,
                           definition.bounds.last);
    }
    return std::nullopt;
}

// Compares decimal numbers as text, by integer part and fraction, because core has no floating
// point. Only settings without limits can have an exponent (1.7E308).
std::optional<std::string> decimal_complaint(const ConfigDefinition& definition,
                                             std::string_view value) {
    std::string_view text = trimmed(value);
    const std::size_t exponent = text.find_first_of("eE");
    const bool has_exponent = exponent != std::string_view::npos &&
                              definition.bounds.last == INT64_MAX &&
                              parse_integer(text.substr(exponent + 1)).has_value();
    if (has_exponent) text = text.substr(0, exponent);
    const std::size_t point = std::min(text.find('.'), text.size());
    const std::string_view whole_text = text.substr(0, point);
    const std::string_view fraction = text.substr(std::min(point + 1, text.size()));
    const bool has_digits = fraction.find_first_not_of("0123456789") == std::string_view::npos;
    const std::optional<std::int64_t> whole =
        whole_text.empty() && !fraction.empty() ? 0 : parse_integer(whole_text);
    if (!whole || !has_digits) {
        return fmt::format("{}: '{}' is not a number", definition.name, value);
    }
    const bool has_rest = fraction.find_first_not_of('0') != std::string_view::npos;
    const bool is_negative = whole_text.starts_with('-');
    const bool is_below =
        *whole < definition.bounds.first ||
        (definition.bounds.first == 0 && is_negative && (has_rest || *whole != 0));
    const bool is_above =
        *whole > definition.bounds.last || (*whole == definition.bounds.last && has_rest);
    if (is_below || is_above) {
        return fmt::format("{}: {} is not between {} and {}",
                           definition.name,
                           value,
                           definition.bounds.first,
                           definition.bounds.last);
    }
    return std::nullopt;
}

bool is_allowed(const ConfigBounds& bounds, std::string_view word) {
    return bounds.words.empty() ||
           std::find(bounds.words.begin(), bounds.words.end(), word) != bounds.words.end();
}

std::string allowed_words(const ConfigBounds& bounds) {
    return fmt::format("{}", fmt::join(bounds.words, ", "));
}

std::optional<std::string> list_complaint(const ConfigDefinition& definition,
                                          std::string_view value) {
    std::vector<std::string_view> words = words_of(value);
    for (const std::string_view word : words) {
        if (is_allowed(definition.bounds, word)) continue;
        return fmt::format("{}: '{}' is not one of {}",
                           definition.name,
                           word,
                           allowed_words(definition.bounds));
    }
    std::sort(words.begin(), words.end());
    const bool repeats = std::adjacent_find(words.begin(), words.end()) != words.end();
    if (repeats && !definition.bounds.words.empty()) {
        return fmt::format("{}: '{}' has duplicate values", definition.name, value);
    }
    return std::nullopt;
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

// Removes the values of sensitive settings.
ConfigEntry finished(const ConfigDefinition& definition, ConfigEntry entry) {
    entry.name = definition.name;
    entry.type = definition.type;
    entry.is_read_only = definition.scope == ConfigScope::read_only;
    entry.is_sensitive = definition.is_sensitive;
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

std::optional<std::string> complaint(const ConfigDefinition& definition, std::string_view value) {
    switch (definition.type) {
        case ConfigType::int16:
        case ConfigType::int32:
        case ConfigType::int64:
            return integer_complaint(definition, value);
        case ConfigType::float64:
            return decimal_complaint(definition, value);
        case ConfigType::list:
            return list_complaint(definition, value);
        case ConfigType::boolean:
            if (equals_ignoring_case(trimmed(value), "true")) return std::nullopt;
            if (equals_ignoring_case(trimmed(value), "false")) return std::nullopt;
            return fmt::format("{}: '{}' is neither true nor false", definition.name, value);
        case ConfigType::string:
            if (is_allowed(definition.bounds, value)) return std::nullopt;
            return fmt::format("{}: '{}' is not one of {}",
                               definition.name,
                               value,
                               allowed_words(definition.bounds));
        case ConfigType::class_name:
        case ConfigType::password:
        case ConfigType::unknown:
            return std::nullopt;
    }
    return std::nullopt;
}

std::optional<std::string> topic_config_complaint(const ConfigValues& values) {
    for (const auto& [name, value] : values) {
        const ConfigDefinition* definition = find_topic_config(name);
        if (definition == nullptr) return fmt::format("unknown topic setting {}", name);
        if (auto sentence = complaint(*definition, value)) return sentence;
    }
    const std::string* remote = find_value(values, "remote.storage.enable");
    if (remote != nullptr && equals_ignoring_case(trimmed(*remote), "true")) {
        return "remote.storage.enable: remote storage is not supported";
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
    const std::string* start = find_value(values, "share.auto.offset.reset");
    if (start == nullptr || *start == "earliest" || *start == "latest" ||
        start->starts_with("by_duration:P")) {
        return std::nullopt;
    }
    return "share.auto.offset.reset must be earliest, latest, or a duration like by_duration:PT1H";
}

std::optional<std::string> client_match_complaint(std::string_view match) {
    static constexpr std::array<std::string_view, 6> selectors{"client_id",
                                                               "client_instance_id",
                                                               "client_software_name",
                                                               "client_software_version",
                                                               "client_source_address",
                                                               "client_source_port"};
    const ConfigBounds bounds{.words = selectors};
    for (const std::string_view word : words_of(match)) {
        const std::size_t sign = word.find('=');
        if (sign != std::string_view::npos && is_allowed(bounds, trimmed(word.substr(0, sign))))
            continue;
        return fmt::format("match: '{}' is not SELECTOR=PATTERN with one of {}",
                           word,
                           allowed_words(bounds));
    }
    return std::nullopt;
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
        const ConfigEntry entry{.name = name,
                                .value = value,
                                .source = source,
                                .synonyms = {{name, value, source}}};
        const ConfigDefinition* definition = find_broker_config(name);
        // An unknown setting can have a secret value.
        ConfigDefinition unknown;
        unknown.is_sensitive = true;
        entries.push_back(finished(definition == nullptr ? unknown : *definition, entry));
        entries.back().name = name;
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
    return equals_ignoring_case(trimmed(topic_value(layers, topic, key)), "true");
}

TopicSettings topic_settings(const ConfigLayers& layers, std::string_view topic) {
    const std::vector<ConfigEntry> entries = describe_topic(layers, topic);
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
        .preallocate = equals_ignoring_case(text_of(entries, "preallocate"), "true"),
        .leader_throttled_replicas = text_of(entries, "leader.replication.throttled.replicas"),
        .follower_throttled_replicas = text_of(entries, "follower.replication.throttled.replicas")};
}

std::int64_t group_number(const ConfigLayers& layers,
                          std::string_view group,
                          std::string_view key) {
    const ConfigResource resource{ConfigResourceType::group, std::string(group)};
    return group_value(layers, layers.image.configs_of(resource), key);
}

std::int64_t broker_number(const ConfigLayers& layers, std::string_view key) {
    const ConfigDefinition* definition = find_broker_config(key);
    CHECK(definition != nullptr, "unknown broker setting {}", key);
    const ConfigEntry entry = describe_broker_key(*definition, BrokerLayers(layers));
    return parse_integer(entry.value.value_or("")).value_or(0);
}

}  // namespace glasslog::metadata
