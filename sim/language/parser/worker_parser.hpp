#pragma once

// Parses and prints what follows `share` in the line of a load.

#include "sim/language/parser/token_reader.hpp"
#include "sim/language/worker_load.hpp"

#include <string>
#include <vector>

namespace glasslog::sim {

// The first words of the options.
std::vector<std::string> worker_words();

// above: the lines before this one.
Expected<WorkerLoad, InputError> take_worker_load(TokenReader& line, const Scenario& above);
std::string print_worker_load(const WorkerLoad& load);

}  // namespace glasslog::sim
