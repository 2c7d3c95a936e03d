#pragma once

// Settings on the command line.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/protocol/config_enums.hpp"

#include <map>
#include <string>
#include <vector>

namespace glasslog::cli {

// Each text is KEY=VALUE; the last value of a key counts. where: the option, for errors.
Expected<std::map<std::string, std::string>, InputError> parse_key_values(
    const std::vector<std::string>& texts, const std::string& where);

// Prints a warning for each setting that Glasslog accepts but does not apply.
void warn_of_ignored(const std::string& command,
                     protocol::ConfigResourceType type,
                     const std::map<std::string, std::string>& settings);

}  // namespace glasslog::cli
