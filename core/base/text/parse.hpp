#pragma once

// Numbers and lists in text, for settings, flags, file names and scripts. Independent of the
// locale.

#include <charconv>
#include <optional>
#include <string_view>
#include <vector>

namespace glasslog {

// Empty unless the whole text is a decimal integer that fits in Number. No blanks, no plus sign.
template <typename Number>
std::optional<Number> parse_number(std::string_view text) {
    Number value = 0;
    const char* const end = text.data() + text.size();
    const auto read = std::from_chars(text.data(), end, value);
    if (read.ec != std::errc() || read.ptr != end) return std::nullopt;
    return value;
}

// Parses an integer as above, but also rejects a minus sign.
template <typename Number>
std::optional<Number> parse_digits(std::string_view text) {
    return text.starts_with('-') ? std::nullopt : parse_number<Number>(text);
}

// Removes blanks and control characters at both ends, like Java's String.trim().
std::string_view trim(std::string_view text);

// Splits at the separator, trims the parts and omits empty ones.
std::vector<std::string_view> split_list(std::string_view text, char separator);

}  // namespace glasslog
