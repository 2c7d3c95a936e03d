#pragma once

// The case of ASCII letters, independent of the locale.

#include <string>
#include <string_view>

namespace glasslog {

inline std::string in_lower_case(std::string_view text) {
    std::string lower(text);
    for (char& c : lower)
        c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    return lower;
}

}  // namespace glasslog
