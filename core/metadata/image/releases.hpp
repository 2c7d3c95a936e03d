#pragma once

// The feature levels of new clusters, by Kafka release. Facts: `kafka-storage version-mapping` of
// Apache Kafka 4.4.0. Source: KIP-584, KIP-1022.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/metadata/image/image.hpp"

#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace glasslog::metadata {

struct Release {
    std::string_view name;   // "4.3-IV0"
    std::int16_t level = 0;  // its level of metadata.version
};

// Returns all known releases, the oldest first.
std::span<const Release> releases();

// Finds a release by its name, such as "4.3-IV0"; "4.3" and "4.3.1" mean the last one of 4.3.
// Returns nullptr if there is no such release.
const Release* find_release(std::string_view name);

// Finds a release by its level of metadata.version.
const Release* find_release(std::int16_t level);

// Levels by name, without those that are 0.
using FeatureLevels = std::map<std::string, std::int16_t, std::less<>>;

// The levels that a new cluster finalizes: metadata.version and the defaults of that release,
// overridden by `wanted`. Without kraft.version. Rejects unknown features and levels, two different
// values of metadata.version, and eligible leader replicas with one that cannot store them. where:
// the flag, for errors.
Expected<FeatureLevels, InputError> initial_levels(std::optional<Release> release,
                                                   const FeatureLevels& wanted);

}  // namespace glasslog::metadata
