#pragma once

// The little JSON that brokers, traces and the page need. Only json.cpp includes nlohmann-json,
// which takes seconds to compile.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog {

// In double quotes, with JSON's escapes. Bytes that are not UTF-8 become U+FFFD.
std::string json_string(std::string_view text);

// Converts between the bits of a float64 and the shortest number with this value: "1000", "12.5".
std::string json_number(std::uint64_t bits);
std::optional<std::uint64_t> parse_json_number(std::string_view text);

// The members of a JSON object, by their type. Of other types only the key is kept.
struct JsonMembers {
    std::vector<std::string> keys;  // of all members
    std::map<std::string, std::int64_t> integers;
    std::map<std::string, std::string> strings;
    std::map<std::string, JsonMembers> objects;
    std::map<std::string, std::vector<std::int64_t>> arrays_of_integers;
    std::map<std::string, std::vector<std::string>> arrays_of_strings;
    std::map<std::string, std::vector<JsonMembers>> arrays_of_objects;

    std::optional<std::int64_t> integer(const std::string& key) const;
};

// Empty unless the text is one object, with at most four levels, whose own keys are all different.
std::optional<JsonMembers> parse_json_object(std::string_view text);

}  // namespace glasslog
