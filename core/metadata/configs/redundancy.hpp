#pragma once

// How many replicas a topic gets, and how many of them must be in sync, where nobody has written a
// number. Both are stored with the topic, so existing topics stay as they are, and Kafka's nodes
// obey them. docs/reference/defaults.md.

#include "core/metadata/configs/configs.hpp"

#include <algorithm>
#include <cstdint>

namespace glasslog::metadata {

inline constexpr std::int64_t safe_replica_count = 3;

// With three replicas, one can be down and another lose its disk. With two, a minimum of two would
// stop all writes during each restart.
constexpr std::int64_t safe_min_isr(std::int64_t replica_count) {
    return replica_count >= safe_replica_count ? 2 : 1;
}

// Three, or all brokers if there are fewer.
constexpr std::int64_t safe_replicas_on(std::int64_t broker_count) {
    return std::clamp<std::int64_t>(broker_count, 1, safe_replica_count);
}

// True if the node has safe defaults, and nobody has written a min.insync.replicas for all topics.
bool is_min_isr_left_open(const ConfigLayers& layers);

// Returns the fewest replicas that a partition of the topic has, without those that a reassignment
// is still adding.
std::int64_t fewest_replicas(const Topic& topic);

}  // namespace glasslog::metadata
