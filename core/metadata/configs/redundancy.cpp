#include "core/metadata/configs/redundancy.hpp"

#include "core/config/defaults.hpp"
#include "core/config/settings/replication.hpp"
#include "core/metadata/image/features.hpp"

namespace glasslog::metadata {

bool is_min_isr_left_open(const ConfigLayers& layers) {
    const char* const key = settings::min_insync_replicas.key;
    if (!config::has_safe_defaults(layers.file) || layers.file.contains(key)) return false;
    if (!configured_for_topic(layers, "", key)) return true;
    // A cluster with eligible leader replicas always has a value: the controller stores Kafka's
    // default of 1 if nobody gives it another (Controller::add_elr_records).
    const ConfigValues& all = layers.image.configs_of({ConfigResourceType::broker, ""});
    return finalized_level(layers.image, elr_version) > 0 &&
           topic_value(layers, "", settings::min_insync_replicas) == 1 &&
           !config::value_in(all, settings::glasslog_min_insync_replicas_written);
}

std::int64_t fewest_replicas(const Topic& topic) {
    std::int64_t fewest = INT64_MAX;
    for (const PartitionState& one : topic.partitions)
        fewest = std::min<std::int64_t>(fewest,
                                        std::ssize(one.replicas) - std::ssize(one.adding_replicas));
    return fewest;
}

}  // namespace glasslog::metadata
