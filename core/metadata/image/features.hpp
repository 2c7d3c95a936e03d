#pragma once

// The feature levels that this node supports. Source: KIP-584.

#include "core/metadata/image/image.hpp"

#include <array>
#include <span>
#include <string_view>

namespace glasslog::metadata {

// Finalized by a control record of the log, not by the controller.
inline constexpr std::string_view kraft_version = "kraft.version";
inline constexpr std::string_view metadata_version = "metadata.version";
// 1: replicas that left the ISR below min.insync.replicas can become leader (KIP-966).
inline constexpr std::string_view elr_version = "eligible.leader.replicas.version";
// 1: groups can use the consumer protocol (KIP-848).
inline constexpr std::string_view group_version = "group.version";
// 1: share groups (KIP-932). 2: their dead-letter queues (KIP-1191).
inline constexpr std::string_view share_version = "share.version";
// 1: streams groups (KIP-1071).
inline constexpr std::string_view streams_version = "streams.version";
// 1: values of __transaction_state have tagged fields. 2: producers get a new epoch for each
// transaction, and leaders add partitions for them (KIP-890).
inline constexpr std::string_view transaction_version = "transaction.version";

// A broker with tiered storage registers this if it can read a cleaned __remote_log_metadata. It is
// never finalized.
inline constexpr std::string_view cleaned_remote_metadata = "glasslog.cleaned.remote.metadata";

// Levels of metadata.version. New clusters get 4.3-IV0, so that nodes of Kafka 4.3 can join them.
inline constexpr std::int16_t default_metadata_version = 30;
inline constexpr std::int16_t elr_records_since = 23;            // 4.0-IV1: KIP-966
inline constexpr std::int16_t cordons_since = 30;                // 4.3-IV0: KIP-1066
inline constexpr std::int16_t address_ranges_since = 32;         // in ACLs: KIP-1276
inline constexpr std::int16_t unregister_controller_since = 33;  // KIP-1312

struct SupportedFeature {
    std::string_view name;
    FeatureRange levels;
};

inline constexpr std::array supported_feature_table{
    SupportedFeature{elr_version, {0, 1}},
    SupportedFeature{group_version, {0, 1}},
    SupportedFeature{kraft_version, {0, 1}},
    SupportedFeature{metadata_version, {7, 33}},  // 3.3-IV3 … 4.4-IV2
    SupportedFeature{share_version, {0, 2}},
    SupportedFeature{streams_version, {0, 1}},
    SupportedFeature{transaction_version, {0, 2}},
};

// The level that a new cluster gets, unless it was formatted with another one.
constexpr std::int16_t default_level(const SupportedFeature& feature) {
    if (feature.name == share_version) return 1;
    return feature.name == metadata_version ? default_metadata_version : feature.levels.last;
}

// 0 if the feature is not finalized.
inline std::int16_t finalized_level(const Image& image, std::string_view feature) {
    const auto found = image.features.find(std::string(feature));
    return found == image.features.end() ? std::int16_t{0} : found->second;
}

// Sorted by name.
constexpr std::span<const SupportedFeature> supported_features() {
    return supported_feature_table;
}

}  // namespace glasslog::metadata
