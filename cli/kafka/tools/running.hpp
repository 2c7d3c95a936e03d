#pragma once

// Runs the program under the name of one of Kafka's tools.

#include "cli/kafka/tools/tools.hpp"

namespace glasslog::cli::kafka {

// `words` follow the name of the tool.
ExitCode run_tool(const Tool& tool, const Words& words, RunCommand run);

// Returns a sentence for a command line of ours that has options of Kafka's tools, or an empty
// text.
std::string hint_for_spelling(const Words& words);

// Returns the options and properties of a form, each with what it means in our command.
std::vector<std::vector<std::string>> spelling_rows(std::span<const Spelling> spellings);

}  // namespace glasslog::cli::kafka
