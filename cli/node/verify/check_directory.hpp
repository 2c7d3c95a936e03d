#pragma once

// Checks a data directory, that of a ZooKeeper server, or the folder of one log. It changes nothing
// and takes no lock, so the node may be running.

#include "cli/node/verify/check_log.hpp"
#include "core/base/errors.hpp"
#include "core/base/expected.hpp"

#include <string>

namespace glasslog::cli {

// Adds to `report`. Fails if `path` is nothing of the three.
Expected<void, InputError> check_path(const std::string& path,
                                      VerifyDepth depth,
                                      const VerifyProgress& progress,
                                      VerifyReport& report);

bool is_log_folder(const std::string& path);

// Reads what the data directory above the folder of a log says about it.
LogContext context_of_log(const std::string& folder);

}  // namespace glasslog::cli
