#pragma once

// Parses and prints what follows `group` in the line `load C consume TOPIC group G …`.

#include "sim/scenario/token_reader.hpp"

#include <string>

namespace glasslog::sim {

Expected<MemberLoad, InputError> take_member_load(TokenReader& line);

// With all options, also those that have their default.
std::string print_member_load(const MemberLoad& load);

}  // namespace glasslog::sim
