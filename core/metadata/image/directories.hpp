#pragma once

// Ids of log directories, and reserved ids with a special meaning. Source: KIP-858.

#include "core/base/uuid.hpp"
#include "core/metadata/image/image.hpp"

namespace glasslog::metadata {

inline constexpr Uuid migrating_directory{0, 0};   // an older broker does not report it
inline constexpr Uuid unassigned_directory{0, 1};  // the broker chooses one and reports it
inline constexpr Uuid lost_directory{0, 2};        // was offline when it was reported

// Kafka reserves the first 100 ids.
constexpr bool is_reserved_directory(const Uuid& id) {
    return id.high == 0 && id.low < 100;
}

// False while metadata.version is too old for directories in the records.
bool has_directory_ids(const Image& image);

bool is_directory_online(const Broker& broker, const Uuid& directory);

// Empty if the broker has no replica of the partition, or the metadata has no directory for it.
std::optional<Uuid> directory_of(const PartitionState& partition, NodeId broker);

// True if the broker has a replica of the partition in a directory that is lost or was replaced.
bool is_replica_offline(const Image& image, const PartitionState& partition, NodeId broker);

// Like is_replica_offline(), but false for a replica that has failed alone on a broker with one
// directory.
bool is_in_offline_directory(const Image& image, const PartitionState& partition, NodeId broker);

// True if the broker no longer has the directory of its replica: it has failed, or was replaced.
bool has_lost_disk(const Image& image, const PartitionState& partition, NodeId broker);

// True if that holds for all replicas.
bool has_lost_all_disks(const Image& image, const PartitionState& partition);

// The directory of a new replica on this broker: its only directory, or unassigned_directory if it
// has several; migrating_directory without has_directory_ids().
Uuid default_directory(const Image& image, NodeId broker);

// True if the broker is registered, and neither fenced nor in controlled shutdown.
bool is_active(const Image& image, NodeId broker);

// True if cordoned.log.dirs=* was set for the broker at run time. That needs no heartbeat, so it
// holds from the moment of the change, and outlasts the registration.
bool is_cordoned_by_setting(const Image& image, NodeId broker);

// True if the broker takes no new replicas, because all its directories are cordoned (KIP-1066).
bool is_cordoned(const Image& image, NodeId broker);

}  // namespace glasslog::metadata
