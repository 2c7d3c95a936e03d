#pragma once

// Parses and prints what follows `group` in the line `load C consume TOPIC group G …`.

#include "sim/language/parser/token_reader.hpp"

#include <string>
#include <vector>

namespace glasslog::sim {

// The first words of the options that may follow those which the member has so far.
std::vector<std::string> member_words(const MemberLoad& load);

// above: the lines before this one.
Expected<MemberLoad, InputError> take_member_load(TokenReader& line, const Scenario& above);

// Prints all options, even those that have their default.
std::string print_member_load(const MemberLoad& load);

}  // namespace glasslog::sim
