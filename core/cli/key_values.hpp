#pragma once

// Settings on the command line.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"

#include <map>
#include <string>
#include <vector>

namespace glasslog::cli {

// Each text is KEY=VALUE; the last value of a key counts. where: the option, for errors.
Expected<std::map<std::string, std::string>, InputError> parse_key_values(
    const std::vector<std::string>& texts, const std::string& where);

}  // namespace glasslog::cli
