#pragma once

// How a node opens its log directories, and what it reports about them.

#include "core/broker/config/config.hpp"
#include "core/storage/log_directories.hpp"

#include <optional>
#include <string>
#include <vector>

namespace glasslog::broker {

// `entity` says what the id is for, and is the key of the random numbers.
Uuid random_id(runtime::Random& random, std::string_view entity);

// The directories of a node in a KRaft cluster must have been formatted; other nodes format their
// own. cluster_id is set only in ZooKeeper mode.
storage::OpenDirectory how_to_open(const Config& config,
                                   const std::optional<std::string>& cluster_id,
                                   runtime::Random& random);

// Returns a line for the log: "opened data: cluster …, node 1, 3 partitions, clean shutdown".
std::string opened_text(const Config& config, const storage::OpenedDirectory& opened);

// Returns an error if a directory that is only for the metadata log has a replica, which the
// controller would take for offline, or if all other directories have failed.
std::optional<IoError> unusable_directories(const Config& config,
                                            const storage::OpenedDirectory& opened);

// Returns the ids of the directories, which must be open.
std::vector<Uuid> directory_ids(const storage::LogDirectories& directories);

// True if no node has opened a log in these directories.
bool has_never_run(const storage::OpenedDirectory& opened);

}  // namespace glasslog::broker
