#pragma once

// Settings of topics, brokers, groups and client metrics: names, defaults, types and limits as in
// Apache Kafka 4.4, validation, and the effective value, which is the first one of: topic, this
// broker, all brokers, the broker's file, default. The tables are in config_table.cpp.

#include "core/base/expected.hpp"
#include "core/base/time.hpp"
#include "core/metadata/image/image.hpp"
#include "core/protocol/batch/record_batch.hpp"
#include "core/protocol/config_enums.hpp"

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::metadata {

using protocol::ConfigSource;
using protocol::ConfigType;

// How a setting can change while the broker runs.
enum class ConfigScope : std::uint8_t { read_only, per_broker, cluster_wide };

// Numbers are in [first, last]. Text is one of `words`, unless that is empty.
struct ConfigBounds {
    std::int64_t first = INT64_MIN;
    std::int64_t last = INT64_MAX;
    std::span<const std::string_view> words{};
};

struct ConfigDefinition {
    std::string_view name;
    ConfigType type = ConfigType::string;
    std::optional<std::string_view> default_value;  // nullopt: no default
    ConfigScope scope = ConfigScope::cluster_wide;
    bool is_sensitive = false;
    std::array<std::string_view, 3> synonyms{};  // broker settings for the same, finest unit first
    ConfigBounds bounds{};
};

// Sorted by name.
std::span<const ConfigDefinition> topic_config_table();
std::span<const ConfigDefinition> broker_config_table();
std::span<const ConfigDefinition> group_config_table();
std::span<const ConfigDefinition> client_metrics_config_table();

const ConfigDefinition* find_topic_config(std::string_view name);
const ConfigDefinition* find_broker_config(std::string_view name);
const ConfigDefinition* find_group_config(std::string_view name);
const ConfigDefinition* find_client_metrics_config(std::string_view name);

// nullopt if `value` is valid; otherwise an error message.
std::optional<std::string> complaint(const ConfigDefinition& definition, std::string_view value);

// Like complaint(), for all settings of a topic. Also rejects unknown settings and invalid
// combinations.
std::optional<std::string> topic_config_complaint(const ConfigValues& values);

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

// Describes the segments in the store of tiered storage.
inline constexpr std::string_view remote_log_metadata_topic = "__remote_log_metadata";

// Like topic_config_complaint(), for a group. The limits are broker settings: those of
// consumer.session.timeout.ms are group.consumer.min.session.timeout.ms and its max.
std::optional<std::string> group_config_complaint(const ConfigLayers& layers,
                                                  const ConfigValues& values);

// nullopt if `match`, the client metrics setting, is a list of SELECTOR=PATTERN.
std::optional<std::string> client_match_complaint(std::string_view match);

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
    std::string compression_type = "producer";
    TimestampType timestamp_type = TimestampType::create_time;
    std::int64_t timestamp_before_max_ms = INT64_MAX;
    std::int64_t timestamp_after_max_ms = 3'600'000;
    std::int64_t message_bytes_max = 1'048'588;
    std::int64_t decompressed_record_bytes_max = 2'147'483'639;
    std::int64_t min_insync_replicas = 1;
    std::int64_t flush_messages = INT64_MAX;
    std::int64_t flush_ms = INT64_MAX;
    std::int64_t segment_bytes = 1'073'741'824;
    std::int64_t segment_ms = 604'800'000;
    std::int64_t segment_jitter_ms = 0;
    std::int64_t segment_index_bytes = 10'485'760;
    std::int64_t index_interval_bytes = 4'096;
    std::int64_t retention_ms = 604'800'000;
    std::int64_t retention_bytes = -1;
    std::int64_t file_delete_delay_ms = 60'000;
    bool preallocate = false;
    std::string leader_throttled_replicas;    // leader.replication.throttled.replicas
    std::string follower_throttled_replicas;  // follower.replication.throttled.replicas
    bool is_tiered = false;                   // remote.storage.enable
    bool is_copy_disabled = false;            // remote.log.copy.disable
    bool deletes_on_disable = false;          // remote.log.delete.on.disable
    std::int64_t local_retention_ms = -2;     // -2: as retention_ms
    std::int64_t local_retention_bytes = -2;  // -2: as retention_bytes

    friend bool operator==(const TopicSettings&, const TopicSettings&) = default;
};

TopicSettings topic_settings(const ConfigLayers& layers, std::string_view topic);

// The effective value of an int or boolean setting of a topic; 0 or false if it has none.
std::int64_t topic_number(const ConfigLayers& layers, std::string_view topic, std::string_view key);
bool topic_flag(const ConfigLayers& layers, std::string_view topic, std::string_view key);

// The effective value of a setting of this broker; empty, 0 or false if it has none.
std::string broker_text(const ConfigLayers& layers, std::string_view key);
std::int64_t broker_number(const ConfigLayers& layers, std::string_view key);
bool broker_flag(const ConfigLayers& layers, std::string_view key);

}  // namespace glasslog::metadata
