#pragma once

// What a node checks on its machine before it opens its data directory. Nothing is written, so that
// the operator can correct a mistake and start again.

#include "core/broker/config/config.hpp"

#include <optional>
#include <string>
#include <vector>

namespace glasslog::cli {

struct NodeDirectory {
    std::string cluster_id;  // empty: a single node will format the directory
    Uuid id;
    bool is_new = false;       // its metadata log has only what `storage format` has written
    NodeId node_id = no_node;  // in meta.properties
};

// Checks a directory without meta.properties, and fails if it has files that no node has written.
// Hidden files are accepted, because volumes can have some that cannot be removed.
Expected<void, InputError> check_foreign_files(const std::string& directory);

// Fails if the data directory has foreign files, lacks files, or belongs to another node, or to a
// cluster that the configuration does not name.
Expected<NodeDirectory, InputError> check_node_directory(const broker::Config& config);

// Fails if another process has locked one of the data directories.
Expected<void, IoError> check_lock(const broker::Config& config);

struct TriedPort {
    runtime::ListenerConfig listener;
    std::optional<IoError> error;
};

// Binds all ports of the node, and releases them.
std::vector<TriedPort> try_ports(const broker::Config& config);

}  // namespace glasslog::cli
