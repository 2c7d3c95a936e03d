// UpdateFeatures. Only checks kraft.version, which the quorum writes (service.cpp). Sources:
// KIP-584, KIP-778, KIP-853, KIP-966.

#include "core/config/settings/topics.hpp"
#include "core/config/values.hpp"
#include "core/metadata/controller/controller.hpp"
#include "core/metadata/image/features.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

namespace glasslog::metadata {

namespace {

using protocol::FeatureUpgradeType;
using protocol::UpdateFeaturesRequest;
using protocol::UpdateFeaturesResponse;
using protocol::WireError;

using Update = UpdateFeaturesRequest::Update;

constexpr std::string_view min_isr_key = settings::min_insync_replicas.key;

// Version 0 has a flag instead of the type.
FeatureUpgradeType type_of(const Update& update) {
    return update.allow_downgrade ? FeatureUpgradeType::safe_downgrade : update.upgrade_type;
}

bool is_type(FeatureUpgradeType type) {
    return type == FeatureUpgradeType::upgrade || type == FeatureUpgradeType::safe_downgrade ||
           type == FeatureUpgradeType::unsafe_downgrade;
}

// Names a node that does not support the level; nullopt if all do. Every node reads the log. If the
// level were raised while an old broker is registered, even a fenced one, it could not decode the
// new records, and would stop. A node that registers later is checked by feature_refusal. The test
// `ABrokerOfKafka43BlocksTheUpgrade` checks it.
std::optional<std::string> support_complaint(const Image& image, const Update& update) {
    const auto supported = supported_features();
    const auto own = std::find_if(supported.begin(), supported.end(), [&](const auto& one) {
        return one.name == update.feature;
    });
    if (own == supported.end()) return "this controller does not support the feature";
    const std::int16_t level = update.max_version_level;
    if (level < own->levels.first || level > own->levels.last) {
        return fmt::format("this controller supports versions {} to {}",
                           own->levels.first,
                           own->levels.last);
    }
    const auto has = [&](const std::map<std::string, FeatureRange>& features) {
        const auto at = features.find(update.feature);
        // A node without the feature supports level 0 only.
        if (at == features.end()) return level == 0;
        return at->second.first <= level && level <= at->second.last;
    };
    std::optional<std::string> complaint;
    image.brokers.for_each([&](NodeId id, const BrokerPtr& broker) {
        if (!has(broker->features))
            complaint = fmt::format("broker {} does not support this version", id);
    });
    for (const auto& [id, controller] : image.controllers) {
        if (!has(controller.features))
            return fmt::format("controller {} does not support this version", id);
    }
    return complaint;
}

// An older metadata.version has no fields for eligible leader replicas, so only the active
// controller would know them. Suppose that the last member leaves an ISR, and that controller
// fails. Its successor would find neither ISR nor ELR, and could elect no leader cleanly. The test
// `EligibleLeaderReplicasNeedLevel23` checks it.
std::optional<std::string> dependency_complaint(const Image& image,
                                                const std::map<std::string, const Update*>& updates,
                                                const Update& update) {
    if (update.feature != elr_version || update.max_version_level == 0) return std::nullopt;
    const auto asked = updates.find(std::string(metadata_version));
    const std::int16_t level = asked == updates.end() ? finalized_level(image, metadata_version)
                                                      : asked->second->max_version_level;
    if (level >= elr_records_since) return std::nullopt;
    return "it needs metadata.version 4.0-IV1 or later";
}

bool has_empty_isr(const Image& image) {
    bool found = false;
    image.topics_by_id.for_each([&](const Uuid& /*id*/, const TopicPtr& topic) {
        found = found || std::any_of(topic->partitions.begin(),
                                     topic->partitions.end(),
                                     [](const auto& one) { return one.isr.empty(); });
    });
    return found;
}

}  // namespace

bool Controller::has_elr() const {
    return finalized_level(image_, elr_version) > 0;
}

std::optional<std::string> Controller::level_complaint(const Update& update) const {
    const std::int16_t level = update.max_version_level;
    if (!is_type(type_of(update))) return "unknown upgrade type";
    if (level < 0) return "the version must not be negative";
    if (auto complaint = support_complaint(image_, update)) return complaint;
    const std::int16_t present = finalized_level(image_, update.feature);
    const bool is_upgrade = type_of(update) == FeatureUpgradeType::upgrade;
    if (level == present) return std::nullopt;
    if (level > present) {
        if (is_upgrade) return std::nullopt;
        return "this is an upgrade, but the upgrade type is SAFE_DOWNGRADE or UNSAFE_DOWNGRADE";
    }
    if (is_upgrade)
        return "this is a downgrade; use the upgrade type SAFE_DOWNGRADE or UNSAFE_DOWNGRADE";
    // The log already has records of the present level. After a downgrade, an older node could
    // register, and would not understand them.
    if (update.feature == kraft_version) return "kraft.version cannot be downgraded";
    if (update.feature == metadata_version) {
        return fmt::format("a downgrade from {} to {} might delete metadata, and is not supported",
                           present,
                           level);
    }
    // Disabling the feature clears the ELR, which is all that a partition with an empty ISR knows
    // about who has its committed records. Only an unclean election could then give it a leader.
    // The test `RejectsADowngradeOfElrWhileAnIsrIsEmpty` checks it.
    if (update.feature == elr_version && has_empty_isr(image_)) {
        return "some partitions have an empty ISR; without eligible leader replicas they cannot "
               "elect a leader";
    }
    return std::nullopt;
}

// Eligible leader replicas need the same min.insync.replicas on all nodes. If the controller's file
// said 3 and a leader's 2, the leader would commit with the ISR {A, B} while C stays eligible
// without these records. So one value goes into the log, where it overrides every file, and the
// values of single brokers are removed. The test `EnablingTheElrLeavesOneMinInsyncReplicas` checks
// it.
void Controller::add_elr_records(Records& records) const {
    const auto& all = image_.configs_of({ConfigResourceType::broker, ""});
    if (!all.contains(min_isr_key)) {
        const std::string value =
            std::to_string(config::value_in(options_.file, settings::min_insync_replicas));
        records.emplace_back(protocol::ConfigRecord{ConfigResourceType::broker,
                                                    "",
                                                    std::string(min_isr_key),
                                                    value});
    }
    image_.configs.for_each([&](const ConfigResource& resource, const ConfigValuesPtr& values) {
        const bool is_one_broker =
            resource.type == ConfigResourceType::broker && !resource.name.empty();
        if (!is_one_broker || !values->contains(min_isr_key)) return;
        records.emplace_back(protocol::ConfigRecord{resource.type,
                                                    resource.name,
                                                    std::string(min_isr_key),
                                                    std::nullopt});
    });
}

template <>
Response Controller::decide(const UpdateFeatures& request, const Moment& /*at*/, Records& records) {
    UpdateFeaturesResponse response;
    // If a feature is listed twice, the last entry counts.
    std::map<std::string, const Update*> updates;
    for (const Update& update : request.body.feature_updates)
        updates[update.feature] = &update;
    for (const auto& [name, update] : updates) {
        auto complaint = level_complaint(*update);
        if (!complaint) complaint = dependency_complaint(image_, updates, *update);
        if (complaint) {
            response.error_code = WireError::invalid_update_version;
            response.error_message =
                fmt::format("no feature was updated: cannot set {} to version {}: {}",
                            name,
                            update->max_version_level,
                            *complaint);
            return response;
        }
    }
    for (const auto& [name, update] : updates) {
        const std::int16_t present = finalized_level(image_, name);
        if (request.version < protocol::Version(2)) {
            response.results.emplace_back();
            response.results.back().feature = name;
        }
        if (update->max_version_level == present || name == kraft_version) continue;
        records.emplace_back(protocol::FeatureLevelRecord{name, update->max_version_level});
        if (name != elr_version) continue;
        if (update->max_version_level > 0) {
            add_elr_records(records);
        } else {
            // Without the feature, a new min.insync.replicas clears no ELR. A list that stayed
            // could become outdated, and would count again when the feature returns.
            records.emplace_back(protocol::ClearElrRecord{});
        }
    }
    return response;
}

}  // namespace glasslog::metadata
