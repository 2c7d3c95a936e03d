#pragma once

// Checks all files in the folder of one log, without changing any.

#include "cli/node/verify/findings.hpp"
#include "cli/node/verify/log_survey.hpp"

#include <string>

namespace glasslog::cli {

VerifyReport check_log(const std::string& path, const LogContext& context);

// Compares a small file with its checked copy.
void check_pair(const std::string& path, bool is_foreign, VerifyReport& report);

}  // namespace glasslog::cli
