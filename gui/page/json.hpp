#pragma once

// Writes the JSON that the script of the page reads. A JSON library would add a tenth to the size
// of the page.

#include "core/base/text/json.hpp"
#include "gui/model/text/language.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace glasslog::page {

// Collects the members of an object.
class JsonObject {
public:
    // value: JSON already.
    JsonObject& json(std::string_view key, std::string_view value) {
        members_.push_back(fmt::format("\"{}\":{}", key, value));
        return *this;
    }

    JsonObject& text(std::string_view key, std::string_view value) {
        return json(key, json_string(value));
    }

    // A number or a bool.
    JsonObject& value(std::string_view key, auto value) {
        return json(key, fmt::format("{}", value));
    }

    std::string done() const { return "{" + gui::join(members_, ",") + "}"; }

private:
    std::vector<std::string> members_;
};

// items: JSON already.
inline std::string json_array(const std::vector<std::string>& items) {
    return "[" + gui::join(items, ",") + "]";
}

// to_json: returns the JSON of one item.
template <typename Items, typename ToJson>
std::string json_array(const Items& items, ToJson to_json) {
    std::vector<std::string> all;
    for (const auto& item : items)
        all.push_back(to_json(item));
    return json_array(all);
}

}  // namespace glasslog::page
