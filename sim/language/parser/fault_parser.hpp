#pragma once

// Parses and prints the faults of the catalogue, sim/faults/fault_kind.hpp.

#include "sim/language/parser/step_parser.hpp"

#include <string>
#include <vector>

namespace glasslog::sim {

// Returns the words with which the step of a fault can begin.
std::vector<std::string> fault_words();

// Parses the rest of a step after `word`, which is one of fault_words().
Expected<FaultStep, InputError> take_fault(TokenReader& line,
                                           const Vocabulary& words,
                                           const std::string& word);

// Returns the values that chaos gives to the parameters of a kind that it can choose.
std::vector<FaultArgument> values_in_chaos(const FaultKind& kind);

// Returns legal values for such a kind, which `random` selects from the ranges of its parameters.
std::vector<FaultArgument> drawn_values(const FaultKind& kind, std::uint64_t random);

std::string print_fault(const FaultStep& step);

}  // namespace glasslog::sim
