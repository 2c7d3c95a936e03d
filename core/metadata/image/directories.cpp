#include "core/metadata/image/directories.hpp"

#include "core/config/settings/replication.hpp"
#include "core/metadata/image/features.hpp"

#include <algorithm>

namespace glasslog::metadata {

bool has_directory_ids(const Image& image) {
    constexpr std::int16_t first_level = 17;  // 3.7-IV2
    const auto level = image.features.find(std::string(metadata_version));
    return level == image.features.end() || level->second >= first_level;
}

bool is_directory_online(const Broker& broker, const Uuid& directory) {
    if (directory == lost_directory) return false;
    if (is_reserved_directory(directory) || broker.log_directories.empty()) return true;
    const auto& online = broker.log_directories;
    return std::find(online.begin(), online.end(), directory) != online.end();
}

std::optional<Uuid> directory_of(const PartitionState& partition, NodeId broker) {
    const auto at = std::ranges::find(partition.replicas, broker);
    const auto index = static_cast<std::size_t>(at - partition.replicas.begin());
    if (at == partition.replicas.end() || index >= partition.directories.size())
        return std::nullopt;
    return partition.directories[index];
}

bool is_replica_offline(const Image& image, const PartitionState& partition, NodeId broker) {
    const Broker* const found = image.find_broker(broker);
    const auto directory = directory_of(partition, broker);
    return found != nullptr && directory && !is_directory_online(*found, *directory);
}

bool is_in_offline_directory(const Image& image, const PartitionState& partition, NodeId broker) {
    return is_replica_offline(image, partition, broker) &&
           (directory_of(partition, broker) != lost_directory ||
            image.find_broker(broker)->log_directories.size() > 1);
}

bool has_lost_disk(const Image& image, const PartitionState& partition, NodeId broker) {
    return directory_of(partition, broker) != lost_directory &&
           is_replica_offline(image, partition, broker);
}

bool has_lost_all_disks(const Image& image, const PartitionState& partition) {
    return std::ranges::all_of(partition.replicas,
                               [&](NodeId one) { return has_lost_disk(image, partition, one); });
}

Uuid default_directory(const Image& image, NodeId broker) {
    if (!has_directory_ids(image)) return migrating_directory;
    const Broker* found = image.find_broker(broker);
    if (found == nullptr || found->log_directories.size() != 1) return unassigned_directory;
    return found->log_directories.front();
}

bool is_active(const Image& image, NodeId broker) {
    const Broker* found = image.find_broker(broker);
    return found != nullptr && !found->is_fenced && !found->is_in_controlled_shutdown;
}

bool is_cordoned_by_setting(const Image& image, NodeId broker) {
    const ConfigValues& values =
        image.configs_of({ConfigResourceType::broker, std::to_string(broker.value())});
    const auto found = values.find(settings::cordoned_log_dirs.key);
    return found != values.end() && found->second == "*";
}

bool is_cordoned(const Image& image, NodeId broker) {
    if (is_cordoned_by_setting(image, broker)) return true;
    const Broker* const found = image.find_broker(broker);
    if (found == nullptr || !found->cordoned_directories || found->log_directories.empty())
        return false;
    return std::ranges::all_of(found->log_directories, [&](const Uuid& one) {
        return std::ranges::count(*found->cordoned_directories, one) > 0;
    });
}

}  // namespace glasslog::metadata
