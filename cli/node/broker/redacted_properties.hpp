#pragma once

// A broker's settings without secrets, for trace files that people share.

#include "core/config/shown_values.hpp"

#include <map>
#include <string>

namespace glasslog::cli {

// One "name=value" line each; "[hidden]" instead of a value that could be a secret.
inline std::string redacted_text(const std::map<std::string, std::string>& properties) {
    std::string text;
    for (const auto& [name, value] : properties)
        text += name + "=" + (config::has_harmless_value(name) ? value : "[hidden]") + "\n";
    return text;
}

}  // namespace glasslog::cli
