#pragma once

// Reads the voters from the files of a node that is not running.

#include "core/raft/types.hpp"

#include <string>

namespace glasslog::cli {

// The latest voters in the metadata log and its snapshots (KIP-853). Empty for a static quorum.
// Writes nothing. Damaged parts are skipped: the recovery of the log reports them.
raft::VoterSet stored_voters(const std::string& log_directory);

}  // namespace glasslog::cli
