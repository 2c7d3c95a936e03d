#pragma once

// Parses and prints the lines that state what must hold.

#include "sim/language/parser/step_parser.hpp"

namespace glasslog::sim {

// always, waive, sometimes, eventually, expect.
const std::vector<std::string>& property_words();

// Parses the rest of a line after one of property_words(), and adds it to the scenario.
Expected<void, InputError> take_property(TokenReader& line,
                                         const std::string& word,
                                         const Vocabulary& words,
                                         Scenario& scenario);

// Refuses a line that names a property which cannot apply, or which the scenario waives. It needs
// the whole scenario, because a step or a branch may add what the property needs.
Expected<void, InputError> check_named_properties(const Scenario& scenario,
                                                  const std::string& where);

// The text does not include the first word.
std::string print(const Sometimes& mark);
std::string print(const Eventually& goal);

// Prints all such lines of the scenario.
std::string print_properties(const Scenario& scenario);

}  // namespace glasslog::sim
