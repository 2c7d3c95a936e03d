#pragma once

// glasslog sim lab: tries a user's election rule and properties on the real machines.

#include "cli/common/commands.hpp"

namespace glasslog::cli {

void add_lab_command(CLI::App& sim, Action& action);

}  // namespace glasslog::cli
