#pragma once

// ssl.principal.mapping.rules: how the subject of a certificate becomes the name of a user. A list
// of DEFAULT and RULE:PATTERN/REPLACEMENT/, with L or U at the end for lower or upper case. The
// first rule whose pattern matches the whole subject counts. Source: KIP-371.

#include "core/base/expected.hpp"

#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace glasslog::cli {

// Empty if no rule matches.
using NameRules = std::function<std::optional<std::string>(const std::string& subject)>;

// Patterns have the syntax of RE2.
Expected<NameRules, std::string> parse_name_rules(std::string_view text);

}  // namespace glasslog::cli
