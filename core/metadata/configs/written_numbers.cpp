#include "core/metadata/configs/written_numbers.hpp"

#include "core/config/defaults.hpp"
#include "core/config/settings/logs.hpp"

#include <algorithm>

namespace glasslog::metadata {
namespace {

std::string feature_of_setting(std::string_view key) {
    return "glasslog." + std::string(key);
}

}  // namespace

std::map<std::string, std::int16_t> numbers_for_controller(const StaticConfigs& file) {
    std::map<std::string, std::int16_t> numbers;
    if (!config::has_safe_defaults(file)) return numbers;
    const auto add = [&](const auto& setting) {
        if (!file.contains(setting.key)) return;
        numbers[feature_of_setting(setting.key)] = static_cast<std::int16_t>(
            std::min<std::int32_t>(config::value_in(file, setting), INT16_MAX));
    };
    add(settings::default_replication_factor);
    add(settings::min_insync_replicas);
    return numbers;
}

std::optional<std::int64_t> written_by_brokers(const Image& image,
                                               std::string_view key,
                                               std::int64_t safe) {
    const std::string feature = feature_of_setting(key);
    std::int64_t highest = 0;
    std::int64_t least_counted = 1;
    image.brokers.for_each([&](NodeId, const BrokerPtr& broker) {
        if (const auto found = broker->features.find(feature); found != broker->features.end()) {
            highest = std::max<std::int64_t>(highest, found->second.last);
        } else if (!broker->is_fenced) {
            least_counted = safe;
        }
    });
    return highest >= least_counted ? std::optional(highest) : std::nullopt;
}

}  // namespace glasslog::metadata
