#pragma once

// How a node opens its log directories, and what it reports about them.

#include "core/broker/config/config.hpp"
#include "core/storage/log_directories.hpp"

#include <optional>
#include <string>
#include <vector>

namespace glasslog::broker {

// entity: what the id is for; the key of the random numbers.
Uuid random_id(runtime::Random& random, std::string_view entity);

// The directories of a node in a KRaft cluster are formatted before; others format their own.
// cluster_id: in ZooKeeper mode.
storage::OpenDirectory how_to_open(const Config& config,
                                   const std::optional<std::string>& cluster_id,
                                   runtime::Random& random);

// For the log: "opened data: cluster …, node 1, 3 partitions, clean shutdown".
std::string opened_text(const Config& config, const storage::OpenedDirectory& opened);

// Returns the ids of the directories, which must be open.
std::vector<Uuid> directory_ids(const storage::LogDirectories& directories);

}  // namespace glasslog::broker
