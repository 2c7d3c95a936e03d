#pragma once

// Operators write default.replication.factor and min.insync.replicas into the files of brokers,
// which a controller on another node cannot read. It would take them for unwritten, and apply its
// safe defaults (redundancy.hpp). So a broker registers each as the highest level of a feature that
// is never finalized, which Kafka's controllers accept and ignore.

#include "core/metadata/configs/configs.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace glasslog::metadata {

// Returns the levels that a broker with this file registers, by the name of the feature.
std::map<std::string, std::int16_t> numbers_for_controller(const StaticConfigs& file);

// Returns the highest value that a registered broker has in its file for one of these two keys. One
// below `safe` counts only if all running brokers have the key.
std::optional<std::int64_t> written_by_brokers(const Image& image,
                                               std::string_view key,
                                               std::int64_t safe);

}  // namespace glasslog::metadata
