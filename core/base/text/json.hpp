#pragma once

// Reads and writes the JSON of brokers, traces and the page. Only json.cpp includes nlohmann-json,
// which takes seconds to compile.

#include <fmt/core.h>

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog {

// Returns the text in double quotes, with JSON's escapes. Bytes that are not UTF-8 become U+FFFD.
std::string json_string(std::string_view text);

// Writes an object on one line, with its members in the order of the calls:
// JsonObject().text("topic", name).value("offset", 52).json("isr", json_array(ids)).done()
class JsonObject {
public:
    JsonObject& text(std::string_view key, std::string_view text);

    // Takes a boolean, an integer or an id.
    JsonObject& value(std::string_view key, const auto& value) {
        return json(key, fmt::format("{}", value));
    }

    // Takes a value that is JSON already.
    JsonObject& json(std::string_view key, std::string_view json);

    std::string done() const { return "{" + members_ + "}"; }

private:
    std::string members_;
};

// Takes items that are JSON already.
std::string json_array(const std::vector<std::string>& items);

// `to_json` returns the JSON of one item.
template <typename Items, typename ToJson>
std::string json_array(const Items& items, ToJson to_json) {
    std::vector<std::string> all;
    for (const auto& item : items)
        all.push_back(to_json(item));
    return json_array(all);
}

// Converts between the bits of a float64 and the shortest number with this value: "1000", "12.5".
std::string json_number(std::uint64_t bits);
std::optional<std::uint64_t> parse_json_number(std::string_view text);

// The members of a JSON object, by their type. For members of other types, only the key is kept.
struct JsonMembers {
    std::vector<std::string> keys;  // the keys of all members, whatever their type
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
