#pragma once

// Parses a scenario whose conditions can call the functions of condition_table.hpp. The parser
// itself lies below the code that computes them, so it gets them as a parameter.

#include "sim/language/parser/scenario_parser.hpp"

namespace glasslog::sim {

// `where` is the name of the file, for error messages.
Expected<Scenario, InputError> parse_scenario(std::string_view text, const std::string& where);

}  // namespace glasslog::sim
