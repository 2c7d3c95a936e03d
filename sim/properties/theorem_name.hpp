#pragma once

// The id and the name of a theorem, and the search for either.

#include <algorithm>
#include <cstddef>
#include <optional>
#include <span>
#include <string_view>

namespace glasslog::sim {

struct TheoremName {
    std::string_view id;    // "R4"
    std::string_view name;  // of its file in sim/properties
};

// The index of the theorem with this id or name; ignores upper and lower case.
inline std::optional<std::size_t> find_theorem_name(std::span<const TheoremName> names,
                                                    std::string_view text) {
    const auto lower = [](char c) {
        return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    };
    const auto is_text = [&](std::string_view name) {
        return std::ranges::equal(text, name, {}, lower, lower);
    };
    for (std::size_t i = 0; i < names.size(); ++i) {
        if (is_text(names[i].id) || is_text(names[i].name)) return i;
    }
    return std::nullopt;
}

}  // namespace glasslog::sim
