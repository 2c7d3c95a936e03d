#pragma once

// Parts of the messages of all commands.

#include "cli/common/exit_code.hpp"
#include "core/base/errors.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace glasslog::cli {

// "1 batch", "2 batches".
std::string counted(std::uint64_t count, std::string_view noun);

// Print to standard error why the input of a command is unusable.
ExitCode complain(const std::string& command, const InputError& error);
ExitCode complain(const std::string& command, const std::string& text);

// Returns the error for a file that cannot be read. The message names the path once.
InputError unreadable(const IoError& error, const std::string& expected);

}  // namespace glasslog::cli
