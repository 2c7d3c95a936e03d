#pragma once

// A broker's settings without secrets, for trace files that people share.

#include <algorithm>
#include <cctype>
#include <map>
#include <string>
#include <string_view>

namespace glasslog::cli {

// True if the value may be a secret: a password, a JAAS configuration, a key or a token.
inline bool is_secret_name(std::string name) {
    std::ranges::transform(name, name.begin(), [](unsigned char c) {
        return static_cast<char>(std::tolower(c));
    });
    for (const std::string_view word : {"password", "secret", "jaas", "key", "token"}) {
        if (name.find(word) != std::string::npos) return true;
    }
    return false;
}

// One "name=value" line each; "[hidden]" instead of a secret value.
inline std::string redacted_text(const std::map<std::string, std::string>& properties) {
    std::string text;
    for (const auto& [name, value] : properties)
        text += name + "=" + (is_secret_name(name) ? "[hidden]" : value) + "\n";
    return text;
}

}  // namespace glasslog::cli
