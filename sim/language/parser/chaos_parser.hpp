#pragma once

// Parses and prints `chaos` lines.

#include "sim/language/parser/step_parser.hpp"

namespace glasslog::sim {

// After `chaos on`, this word stands for the time in which a client reacts to a response.
inline constexpr std::string_view receipt_word = "receipt";

// Parses the rest of a line after the word "chaos", and adds it to the scenario.
Expected<void, InputError> take_chaos(TokenReader& line, Scenario& scenario);

// Returns whole lines, each without its newline.
std::string print(const Chaos& chaos);
std::string print(const TimedFault& fault);

}  // namespace glasslog::sim
