#pragma once

// Checks all files in the folder of one log, without changing any.

#include "cli/node/verify/findings.hpp"

#include <string>

namespace glasslog::cli {

enum class VerifyDepth : std::uint8_t {
    seals,    // reads small files, and compares the sizes of the others with the seals
    batches,  // reads everything
};

// What the data directory says about a log.
struct LogContext {
    bool is_clean = false;   // the node has stopped cleanly
    bool is_foreign = true;  // see storage::OpenedDirectory
    Offset recovery_point{0};
    Offset log_start{0};
    VerifyDepth depth = VerifyDepth::batches;
};

VerifyReport check_log(const std::string& path, const LogContext& context);

// Compares a small file with its checked copy.
void check_pair(const std::string& path, bool is_foreign, VerifyReport& report);

}  // namespace glasslog::cli
