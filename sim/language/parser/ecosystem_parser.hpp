#pragma once

// Parses and prints the loads `source`, `count` and `registry`, and the options for schemas.

#include "sim/language/parser/token_reader.hpp"

#include <string>

namespace glasslog::sim {

// Each of these reads the rest of a line after `load NAME VERB`. above: the lines before it.
Expected<void, InputError> take_source(TokenReader& line, const Scenario& above, LoadSpec& into);
Expected<void, InputError> take_job(TokenReader& line, const Scenario& above, LoadSpec& into);
Expected<void, InputError> take_registry(TokenReader& line, const Scenario& above, LoadSpec& into);

// What follows `fields` or `needs`: "id, price [registry R]".
Expected<SchemaUse, InputError> take_schema_use(TokenReader& line, const Scenario& above);

// What follows the topic, with all options.
std::string print(const SourceLoad& load);
std::string print(const JobLoad& load);

// " fields id, price registry r1" for the word "fields"; empty without fields.
std::string print_schema_use(const std::string& word, const SchemaUse& use);

}  // namespace glasslog::sim
