#pragma once

// Reads the cluster's metadata from the files of a node, which need not be running.

#include "core/metadata/image/image.hpp"

#include <string>

namespace glasslog::cli {

// Returns the newest snapshot with the records after it, up to the first that cannot be read. The
// last records may be uncommitted. Empty without a metadata log, as in ZooKeeper mode.
metadata::Image stored_image(const std::string& log_directory);

}  // namespace glasslog::cli
