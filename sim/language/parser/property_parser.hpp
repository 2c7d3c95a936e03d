#pragma once

// Parses and prints the lines that state what must hold.

#include "sim/language/parser/step_parser.hpp"

namespace glasslog::sim {

// always, sometimes, eventually, expect.
const std::vector<std::string>& property_words();

// Parses the rest of a line after one of property_words(), and adds it to the scenario.
Expected<void, InputError> take_property(TokenReader& line,
                                         const std::string& word,
                                         const Vocabulary& words,
                                         Scenario& scenario);

// The text does not include the first word.
std::string print(const Sometimes& mark);
std::string print(const Eventually& goal);

// Prints all such lines of the scenario.
std::string print_properties(const Scenario& scenario);

}  // namespace glasslog::sim
