#pragma once

// The text of one setting's value. As in Kafka, blanks and control characters around a value or a
// word of a list do not count.

#include "core/config/catalogue.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

namespace glasslog::config {

// Returns the parts between commas, including empty ones.
std::vector<std::string_view> words_of(std::string_view list);

std::optional<std::int64_t> parse_integer(std::string_view text);

// A valid value of a setting of type double, times 10^decimal_count, rounded down and limited to
// [0, INT64_MAX]: 250 for "2.5E-1" with three decimals.
std::int64_t parse_scaled(std::string_view text, int decimal_count);

// The milliseconds of "by_duration:PT1H30M": days, hours, minutes and seconds as in ISO 8601.
// nullopt for any other text. Source: KIP-1106.
std::optional<std::int64_t> parse_reset_duration(std::string_view text);

// Returns true for "true" in upper or lower case.
bool is_true(std::string_view text);

// One spelling for each value: "5000" for " +5000", "true" for "TRUE", "0.1" for the ratio "1e-1",
// "a,b" for "a, b,a". An invalid value stays invalid, and a password is not changed.
std::string normal_form(const Definition& definition, std::string_view value);

// Returns an error message if `value` is not valid for the setting.
std::optional<std::string> complaint(const Definition& definition, std::string_view value);

// Returns the bounds of an integer setting, narrowed to what its type can hold.
Bounds integer_bounds(const Definition& definition);

// Returns the unit of a setting of time, by the suffix of its key.
std::int64_t milliseconds_per_unit(std::string_view key);

// Returns the time of a setting. Operators write a negative or huge number for "never", which
// becomes ten years, so that sums of times do not overflow.
Duration configured_time(std::int64_t milliseconds);

// What reading a Setting<T> returns. Text without a value and without a default is empty.
template <typename T>
using Value = std::conditional_t<std::is_same_v<T, Text>, std::string, T>;

// Returns the value that `text` spells, or the default if it is null or not a number.
template <typename T, Resource Of>
Value<T> value_of(const Setting<T, Of>& setting, const std::string* text) {
    if constexpr (std::is_same_v<T, Text>) {
        if (text != nullptr) return *text;
        return setting.default_value == nullptr ? "" : setting.default_value;
    } else if constexpr (std::is_same_v<T, bool>) {
        return text == nullptr || text->empty() ? setting.default_value : is_true(*text);
    } else {
        const std::optional<std::int64_t> number = text ? parse_integer(*text) : std::nullopt;
        if constexpr (std::is_same_v<T, Duration>)
            return number ? configured_time(*number) : setting.default_value;
        else
            return number && std::in_range<T>(*number) ? static_cast<T>(*number)
                                                       : setting.default_value;
    }
}

// Returns the value of a setting in a map from keys to texts, such as server.properties, or its
// default.
template <typename Map, typename T, Resource Of>
Value<T> value_in(const Map& values, const Setting<T, Of>& setting) {
    const auto found = values.find(setting.key);
    return value_of(setting, found == values.end() ? nullptr : &found->second);
}

}  // namespace glasslog::config
