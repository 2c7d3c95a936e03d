#include "core/base/text/json.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <bit>
#include <set>

namespace glasslog {
namespace {

using Json = nlohmann::json;

bool fits_int64(const Json& value) {
    const bool is_huge = value.is_number_unsigned() && value.get<std::uint64_t>() > INT64_MAX;
    return value.is_number_integer() && !is_huge;
}

JsonMembers members_of(const Json& object) {
    JsonMembers members;
    for (const auto& [key, value] : object.get_ref<const Json::object_t&>()) {
        members.keys.push_back(key);
        if (fits_int64(value)) members.integers[key] = value.get<std::int64_t>();
        if (value.is_string()) members.strings[key] = value.get<std::string>();
        if (value.is_object()) members.objects[key] = members_of(value);
        if (!value.is_array()) continue;
        if (value.empty()) members.arrays_of_objects.try_emplace(key);
        for (const Json& item : value) {
            if (item.is_object()) members.arrays_of_objects[key].push_back(members_of(item));
            if (item.is_string()) members.arrays_of_strings[key].push_back(item.get<std::string>());
            if (fits_int64(item))
                members.arrays_of_integers[key].push_back(item.get<std::int64_t>());
        }
    }
    return members;
}

}  // namespace

std::string json_string(std::string_view text) {
    // An export writes millions of keys and names, and the library is slow to set up for each.
    const auto is_plain = [](char c) { return c >= ' ' && c <= '~' && c != '"' && c != '\\'; };
    if (std::ranges::all_of(text, is_plain)) return fmt::format("\"{}\"", text);
    return Json(std::string(text)).dump(-1, ' ', false, Json::error_handler_t::replace);
}

JsonObject& JsonObject::text(std::string_view key, std::string_view text) {
    return json(key, json_string(text));
}

JsonObject& JsonObject::json(std::string_view key, std::string_view json) {
    if (!members_.empty()) members_ += ',';
    members_.append(json_string(key)).append(":").append(json);
    return *this;
}

std::string json_array(const std::vector<std::string>& items) {
    std::string out = "[";
    for (const std::string& item : items)
        out.append(&item == &items.front() ? "" : ",").append(item);
    return out + "]";
}

std::string json_number(std::uint64_t bits) {
    std::string text = Json(std::bit_cast<Json::number_float_t>(bits)).dump();
    if (text.ends_with(".0")) text.resize(text.size() - 2);
    return text;
}

std::optional<std::uint64_t> parse_json_number(std::string_view text) {
    if (text.find_first_not_of("0123456789+-.eE") != std::string_view::npos) return std::nullopt;
    const Json json = Json::parse(text.begin(), text.end(), nullptr, /*allow_exceptions=*/false);
    if (!json.is_number()) return std::nullopt;
    return std::bit_cast<std::uint64_t>(json.get<Json::number_float_t>());
}

std::optional<std::int64_t> JsonMembers::integer(const std::string& key) const {
    const auto found = integers.find(key);
    return found == integers.end() ? std::nullopt : std::optional(found->second);
}

std::optional<JsonMembers> parse_json_object(std::string_view text) {
    constexpr int depth_max = 4;
    // The library takes a zero byte for the end, but a torn file can have zeros and more text.
    bool is_valid = text.find('\0') == std::string_view::npos;
    std::set<std::string> keys;
    const auto check = [&](int depth, Json::parse_event_t event, const Json& value) {
        const bool is_own_key = depth == 1 && event == Json::parse_event_t::key;
        if (is_own_key && !keys.insert(value.get<std::string>()).second) is_valid = false;
        if (depth > depth_max) is_valid = false;
        return true;
    };
    const Json json = Json::parse(text.begin(), text.end(), check, /*allow_exceptions=*/false);
    if (!is_valid || !json.is_object()) return std::nullopt;
    return members_of(json);
}

}  // namespace glasslog
