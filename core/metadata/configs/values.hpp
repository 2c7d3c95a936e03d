#pragma once

// The text of one setting's value. As in Kafka, blanks and control characters around a value or a
// word of a list do not count.

#include "core/metadata/configs/configs.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::metadata {

// The parts between commas, including empty ones.
std::vector<std::string_view> words_of(std::string_view list);

std::optional<std::int64_t> parse_integer(std::string_view text);

// A valid value of a setting of type double, times 10^decimal_count, rounded down and limited to
// [0, INT64_MAX]: 250 for "2.5E-1" with three decimals.
std::int64_t parse_scaled(std::string_view text, int decimal_count);

// The milliseconds of "by_duration:PT1H30M": days, hours, minutes and seconds as in ISO 8601.
// nullopt for any other text. Source: KIP-1106.
std::optional<std::int64_t> parse_reset_duration(std::string_view text);

// In upper or lower case.
bool is_true(std::string_view text);

// One spelling for each value: "5000" for " +5000", "true" for "TRUE", "0.1" for the ratio "1e-1",
// "a,b" for "a, b,a". An invalid value stays invalid, and a password is not changed.
std::string normal_form(const ConfigDefinition& definition, std::string_view value);

}  // namespace glasslog::metadata
