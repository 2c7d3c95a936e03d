#pragma once

// Parses and prints `chaos` lines.

#include "sim/language/parser/step_parser.hpp"

namespace glasslog::sim {

// Parses the rest of a line after the word "chaos", and adds it to the scenario.
Expected<void, InputError> take_chaos(TokenReader& line, Scenario& scenario);

// Returns whole lines, each without its newline.
std::string print(const Chaos& chaos);
std::string print(const TimedFault& fault);

}  // namespace glasslog::sim
