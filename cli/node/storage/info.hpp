#pragma once

// Prints the contents and the problems of the directories of a node.

#include "cli/common/exit_code.hpp"
#include "cli/node/storage/config.hpp"

#include <cstdint>

namespace glasslog::cli {

enum class StorageForm : std::uint8_t { text, json };

// Prints ids, feature levels, voters, quorum-state and snapshots of each directory to standard
// output, then all problems. Returns failed if there is a problem.
ExitCode print_storage(const StorageConfig& config, StorageForm form);

}  // namespace glasslog::cli
