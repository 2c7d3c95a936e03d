#pragma once

// The settings in ZooKeeper mode. Its users have the files and habits of Kafka 2 and 3, so it has
// the limits, defaults and keys of Kafka 3.9 where Kafka 4 has changed them (KIP-724, KIP-1030).

#include "core/config/catalogue.hpp"

#include <map>

namespace glasslog::config {

enum class Mode : std::uint8_t { kraft, zookeeper };

// Returns the mode that a server.properties selects.
Mode mode_of(const std::map<std::string, std::string>& file);

// Returns the definition that applies in this mode.
const Definition& in_mode(const Definition& definition, Mode mode);

// These work like their namesakes in catalogue.hpp, which have the settings of KRaft.
std::span<const Definition* const> listed(Resource resource, Mode mode);
const Definition* find(Resource resource, std::string_view key, Mode mode);

// Returns the settings that differ in ZooKeeper mode, or that only this mode has.
std::span<const Definition> settings_of_kafka_3();

// Only ZooKeeper mode has it. It gives both message.timestamp.*.max.ms their default.
inline constexpr Setting<std::int64_t, Resource::topic> message_timestamp_difference_max_ms{
    .key = "message.timestamp.difference.max.ms",
    .default_value = INT64_MAX,
    .bounds = settings::at_least(0),
    .synonyms = {"log.message.timestamp.difference.max.ms"},
    .about =
        "A record is rejected if its timestamp differs from the broker's clock by more than this, "
        "unless message.timestamp.before.max.ms or message.timestamp.after.max.ms is set."};

}  // namespace glasslog::config
