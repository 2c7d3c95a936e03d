#pragma once

// Parts of the messages of all commands.

#include "cli/common/exit_code.hpp"
#include "core/base/errors.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::cli {

// "1 batch", "2 batches".
std::string counted(std::uint64_t count, std::string_view noun);

// Returns lines for a help text, each after a line break: the words, indented and wrapped at 80
// columns. They follow `label` and hang below it, if it is not empty.
std::string word_list(std::string_view label, const std::vector<std::string>& words);

// Print to standard error why the input of a command is unusable.
ExitCode complain(const std::string& command, const InputError& error);
ExitCode complain(const std::string& command, const std::string& text);

// Returns the error for a file that cannot be read. The message names the path once.
InputError unreadable(const IoError& error, const std::string& expected);

}  // namespace glasslog::cli
