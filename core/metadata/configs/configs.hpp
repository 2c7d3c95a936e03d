#pragma once

// The settings of topics, brokers, groups and client metrics in a cluster. The effective value is
// the first one of: topic, this broker, all brokers, the broker's file, default. The settings
// themselves are declared in core/config/settings.

#include "core/base/expected.hpp"
#include "core/base/internal_topics.hpp"
#include "core/base/time.hpp"
#include "core/config/modes.hpp"
#include "core/config/settings/topics.hpp"
#include "core/config/values.hpp"
#include "core/metadata/image/image.hpp"
#include "core/protocol/batch/record_batch.hpp"
#include "core/protocol/config_enums.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::metadata {

using protocol::ConfigSource;
using protocol::ConfigType;

// Returns an error message if a setting of a topic is unknown or invalid, or if two conflict.
std::optional<std::string> topic_config_complaint(const ConfigValues& values,
                                                  config::Mode mode = config::Mode::kraft);

// The server.properties of this broker, as written.
using StaticConfigs = std::map<std::string, std::string>;

// The broker whose file and dynamic configuration apply.
struct ConfigLayers {
    const Image& image;
    const StaticConfigs& file;
    NodeId broker;
};

// Checks the settings of tiered storage when those of a topic change. `after` has passed
// topic_config_complaint().
struct TopicConfigChange {
    std::string_view topic;
    const ConfigValues& before;
    const ConfigValues& after;
};

std::optional<std::string> tiering_complaint(const ConfigLayers& layers,
                                             const TopicConfigChange& change);

// Returns an error message if these dynamic settings of a broker, or of all, would put the default
// retention below the default local retention. A conflict that they leave unchanged is accepted.
std::optional<std::string> default_retention_complaint(const ConfigLayers& layers,
                                                       const ConfigResource& resource,
                                                       ConfigValues after);

// The highest flush.ms that applies to __share_group_state.
inline constexpr std::int64_t share_state_flush_ms_max = 30'000;

// Like topic_config_complaint(), for a group. The limits are broker settings: those of
// consumer.session.timeout.ms are group.consumer.min.session.timeout.ms and its max.
std::optional<std::string> group_config_complaint(const ConfigLayers& layers,
                                                  const ConfigValues& values);

// A configured value and its source.
struct ConfigSynonym {
    std::string name;
    std::optional<std::string> value;  // null for a sensitive key
    ConfigSource source = ConfigSource::default_value;
};

// synonyms: the configured values with the highest precedence first, which is the effective one.
struct ConfigEntry {
    std::string name;
    std::optional<std::string> value;  // null for a sensitive key, or a key without default
    ConfigSource source = ConfigSource::default_value;
    ConfigType type = ConfigType::string;
    bool is_read_only = false;
    bool is_sensitive = false;
    std::vector<ConfigSynonym> synonyms;
    const config::Definition* definition = nullptr;  // null for an unknown key
};

// The response to DescribeConfigs, sorted by name. The resource need not exist.
std::vector<ConfigEntry> describe_topic(const ConfigLayers& layers, std::string_view topic);
std::vector<ConfigEntry> describe_topic(const ConfigLayers& layers, const ConfigValues& values);
std::vector<ConfigEntry> describe_broker(const ConfigLayers& layers);
std::vector<ConfigEntry> describe_group(const ConfigLayers& layers, std::string_view group);
std::vector<ConfigEntry> describe_client_metrics(const ConfigLayers& layers, std::string_view name);

// The dynamic configuration of all brokers: the resource with the empty name.
std::vector<ConfigEntry> describe_default_broker(const ConfigLayers& layers);

using protocol::TimestampType;

// The effective configuration of one topic. -1 means no limit.
struct TopicSettings {
    bool is_deleting = true;     // cleanup.policy has `delete`
    bool is_compacting = false;  // cleanup.policy has `compact`
    std::string compression_type = settings::compression_type.default_value;
    TimestampType timestamp_type = TimestampType::create_time;
    std::int64_t timestamp_before_max_ms = settings::message_timestamp_before_max_ms.default_value;
    std::int64_t timestamp_after_max_ms = settings::message_timestamp_after_max_ms.default_value;
    std::int64_t message_bytes_max = settings::max_message_bytes.default_value;
    std::int64_t decompressed_record_bytes_max =
        settings::max_decompressed_message_bytes.default_value;
    std::int64_t min_insync_replicas = settings::min_insync_replicas.default_value;
    std::int64_t flush_messages = settings::flush_messages.default_value;
    std::int64_t flush_ms = settings::flush_ms.default_value;
    std::int64_t segment_bytes = settings::segment_bytes.default_value;
    std::int64_t segment_ms = settings::segment_ms.default_value;
    std::int64_t segment_jitter_ms = settings::segment_jitter_ms.default_value;
    std::int64_t segment_index_bytes = settings::segment_index_bytes.default_value;
    std::int64_t index_interval_bytes = settings::index_interval_bytes.default_value;
    std::int64_t retention_ms = settings::retention_ms.default_value;
    std::int64_t retention_bytes = settings::retention_bytes.default_value;
    std::int64_t file_delete_delay_ms = settings::file_delete_delay_ms.default_value;
    std::string leader_throttled_replicas;    // leader.replication.throttled.replicas
    std::string follower_throttled_replicas;  // follower.replication.throttled.replicas
    bool is_tiered = false;                   // remote.storage.enable
    bool is_copy_disabled = false;            // remote.log.copy.disable
    bool deletes_on_disable = false;          // remote.log.delete.on.disable
    // With -2, retention_ms applies.
    std::int64_t local_retention_ms = settings::local_retention_ms.default_value;
    // With -2, retention_bytes applies.
    std::int64_t local_retention_bytes = settings::local_retention_bytes.default_value;

    // True if flush.messages or flush.ms is set.
    bool syncs_records() const { return flush_messages != INT64_MAX || flush_ms != INT64_MAX; }

    friend bool operator==(const TopicSettings&, const TopicSettings&) = default;
};

// True if a topic has its own flush.messages=1. The internal topics then have it, too.
bool has_synced_topic(const Image& image);

TopicSettings topic_settings(const ConfigLayers& layers, std::string_view topic);

// Returns the text of a topic or broker setting from the first layer that has it, or nullopt if the
// default applies. Use the typed functions below, unless the key is known only at run time.
std::optional<std::string> configured_for_topic(const ConfigLayers& layers,
                                                std::string_view topic,
                                                std::string_view key);
std::optional<std::string> configured_for_broker(const ConfigLayers& layers, std::string_view key);

// Returns the effective value of a setting of a topic. For a topic that does not exist, such as "",
// that is the default of the brokers.
template <typename T>
config::Value<T> topic_value(const ConfigLayers& layers,
                             std::string_view topic,
                             const settings::TopicSetting<T>& setting) {
    const std::optional<std::string> text = configured_for_topic(layers, topic, setting.key);
    return config::value_of(setting, text ? &*text : nullptr);
}

// Returns the effective value of a setting of this broker.
template <typename T>
config::Value<T> broker_value(const ConfigLayers& layers, const config::Setting<T>& setting) {
    const std::optional<std::string> text = configured_for_broker(layers, setting.key);
    return config::value_of(setting, text ? &*text : nullptr);
}

}  // namespace glasslog::metadata
