#include "core/config/values.hpp"

#include "core/base/text/parse.hpp"
#include "core/config/settings/topics.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

namespace glasslog::config {

namespace {

// This is enough for every float64.
constexpr std::int64_t decimal_exponent_max = 324;
constexpr std::size_t decimal_digits_max = 100;

bool equals_ignoring_case(std::string_view text, std::string_view lower) {
    return std::equal(text.begin(), text.end(), lower.begin(), lower.end(), [](char a, char b) {
        return (a >= 'A' && a <= 'Z' ? static_cast<char>(a - 'A' + 'a') : a) == b;
    });
}

std::optional<std::string> integer_complaint(const Definition& definition, std::string_view value) {
    const Bounds range = integer_bounds({.type = definition.type});
    const std::optional<std::int64_t> number = parse_integer(value);
    if (!number || *number < range.first || *number > range.last) {
        return fmt::format("{}: '{}' is not a valid integer", definition.key, value);
    }
    if (*number == 0 && definition.related_key == settings::retention_ms.key) {
        return fmt::format("{}: 0 would delete the records of all topics; use -1 for no limit",
                           definition.key);
    }
    if (*number < definition.bounds.first) {
        return fmt::format("{}: {} is less than the minimum {}",
                           definition.key,
                           *number,
                           definition.bounds.first);
    }
    if (*number > definition.bounds.last) {
        return fmt::format("{}: {} is greater than the maximum {}",
                           definition.key,
                           *number,
                           definition.bounds.last);
    }
    return std::nullopt;
}

// Compares decimal numbers as text, by integer part and fraction, because core has no floating
// point. In normal form, only settings without limits have an exponent (1.7E308).
std::optional<std::string> decimal_complaint(const Definition& definition, std::string_view value) {
    std::string_view text = trim(value);
    const std::size_t exponent = text.find_first_of("eE");
    const bool has_exponent = exponent != std::string_view::npos &&
                              definition.bounds.last == INT64_MAX &&
                              parse_integer(text.substr(exponent + 1)).has_value();
    if (has_exponent) text = text.substr(0, exponent);
    const std::size_t point = std::min(text.find('.'), text.size());
    const std::string_view whole_text = text.substr(0, point);
    const std::string_view fraction = text.substr(std::min(point + 1, text.size()));
    const bool has_digits = fraction.find_first_not_of("0123456789") == std::string_view::npos;
    const std::optional<std::int64_t> whole =
        whole_text.empty() && !fraction.empty() ? 0 : parse_integer(whole_text);
    if (!whole || !has_digits) {
        return fmt::format("{}: '{}' is not a number", definition.key, value);
    }
    const bool has_rest = fraction.find_first_not_of('0') != std::string_view::npos;
    const bool is_negative = whole_text.starts_with('-');
    const bool is_below =
        *whole < definition.bounds.first ||
        (definition.bounds.first == 0 && is_negative && (has_rest || *whole != 0));
    const bool is_above =
        *whole > definition.bounds.last || (*whole == definition.bounds.last && has_rest);
    if (is_below || is_above) {
        return fmt::format("{}: {} is not between {} and {}",
                           definition.key,
                           value,
                           definition.bounds.first,
                           definition.bounds.last);
    }
    return std::nullopt;
}

bool is_allowed(const Bounds& bounds, std::string_view word) {
    return bounds.words.empty() ||
           std::find(bounds.words.begin(), bounds.words.end(), word) != bounds.words.end();
}

std::string allowed_words(const Bounds& bounds) {
    return fmt::format("{}", fmt::join(bounds.words, ", "));
}

std::optional<std::string> list_complaint(const Definition& definition, std::string_view value) {
    for (const std::string_view word : words_of(value)) {
        if (is_allowed(definition.bounds, word)) continue;
        return fmt::format("{}: '{}' is not one of {}",
                           definition.key,
                           word,
                           allowed_words(definition.bounds));
    }
    return std::nullopt;
}

// "0.025" for "2.5e-2". Other text is not changed.
std::string without_exponent(std::string_view text) {
    const std::size_t end = text.find_first_of("eE");
    if (end > decimal_digits_max) return std::string(text);
    std::string digits(text.substr(0, end));
    const std::size_t point = std::min(digits.find('.'), digits.size());
    digits.erase(point, 1);
    const std::int64_t shift = parse_integer(text.substr(end + 1)).value_or(INT64_MAX);
    if (digits.empty() || digits.find_first_not_of("0123456789") != std::string::npos ||
        shift < -decimal_exponent_max || shift > decimal_exponent_max) {
        return std::string(text);
    }
    const std::string zeros(decimal_exponent_max + 1, '0');
    const std::string padded = fmt::format("{0}{1}{0}", zeros, digits);
    const std::size_t moved = point + static_cast<std::size_t>(decimal_exponent_max + 1 + shift);
    std::string_view whole = std::string_view(padded).substr(0, moved);
    std::string_view fraction = std::string_view(padded).substr(moved);
    while (whole.size() > 1 && whole.front() == '0')
        whole.remove_prefix(1);
    while (fraction.size() > 1 && fraction.back() == '0')
        fraction.remove_suffix(1);
    return fmt::format("{}.{}", whole, fraction);
}

std::string without_repeats(std::string_view list) {
    std::set<std::string_view> seen;
    std::vector<std::string_view> kept;
    for (const std::string_view word : words_of(list)) {
        if (seen.insert(word).second) kept.push_back(word);
    }
    return fmt::format("{}", fmt::join(kept, ","));
}

std::optional<std::string> type_complaint(const Definition& definition, std::string_view value) {
    switch (definition.type) {
        case Type::int16:
        case Type::int32:
        case Type::int64:
            return integer_complaint(definition, value);
        case Type::float64:
            return decimal_complaint(definition, normal_form(definition, value));
        case Type::list:
            return list_complaint(definition, value);
        case Type::boolean:
            if (is_true(value)) return std::nullopt;
            if (equals_ignoring_case(trim(value), "false")) return std::nullopt;
            return fmt::format("{}: '{}' is neither true nor false", definition.key, value);
        case Type::string:
            if (is_allowed(definition.bounds, trim(value))) return std::nullopt;
            return fmt::format("{}: '{}' is not one of {}",
                               definition.key,
                               value,
                               allowed_words(definition.bounds));
        case Type::class_name:
        case Type::password:
        case Type::unknown:
            return std::nullopt;
    }
    return std::nullopt;
}

}  // namespace

std::vector<std::string_view> words_of(std::string_view list) {
    std::vector<std::string_view> words;
    if (trim(list).empty()) return words;
    for (std::size_t begin = 0; begin <= list.size();) {
        const std::size_t end = std::min(list.find(',', begin), list.size());
        words.push_back(trim(list.substr(begin, end - begin)));
        begin = end + 1;
    }
    return words;
}

std::optional<std::int64_t> parse_integer(std::string_view text) {
    text = trim(text);
    if (text.starts_with('+')) text.remove_prefix(1);
    return parse_number<std::int64_t>(text);
}

std::int64_t parse_scaled(std::string_view text, int decimal_count) {
    if (text.starts_with('-')) return 0;
    if (text.ends_with("Infinity")) return INT64_MAX;
    const std::size_t mark = std::min(text.find_first_of("eE"), text.size());
    const std::string_view exponent = text.substr(std::min(mark + 1, text.size()));
    std::string digits(text.substr(0, mark));
    std::erase_if(digits, [](char c) { return c != '.' && (c < '0' || c > '9'); });
    const std::size_t point = std::min(digits.find('.'), digits.size());
    digits.erase(point, 1);
    const std::int64_t count =
        static_cast<std::int64_t>(point) + decimal_count +
        std::clamp<std::int64_t>(parse_integer(exponent).value_or(0), -999, 999);
    if (count <= 0) return 0;
    digits.resize(static_cast<std::size_t>(count), '0');
    return parse_integer(digits).value_or(INT64_MAX);
}

std::optional<std::int64_t> parse_reset_duration(std::string_view text) {
    constexpr std::string_view prefix = "by_duration:P";
    constexpr std::array<std::pair<char, std::int64_t>, 5> units{
        {{'D', 86'400}, {'T', 0}, {'H', 3600}, {'M', 60}, {'S', 1}}};
    constexpr std::size_t digit_count_max = 9;
    if (!text.starts_with(prefix) || text.ends_with('P') || text.ends_with('T'))
        return std::nullopt;
    text.remove_prefix(prefix.size());
    std::int64_t ms = 0;
    for (const auto& [letter, seconds] : units) {
        const std::size_t length =
            text.find_first_not_of(letter == 'S' ? "0123456789." : "0123456789");
        if (length == std::string_view::npos || text[length] != letter) {
            if (letter == 'T') break;
            continue;
        }
        if ((length == 0) != (letter == 'T') || length > digit_count_max) return std::nullopt;
        if (length > 0) ms += parse_scaled(text.substr(0, length), 3) * seconds;
        text.remove_prefix(length + 1);
    }
    return text.empty() ? std::optional(ms) : std::nullopt;
}

bool is_true(std::string_view text) {
    return equals_ignoring_case(trim(text), "true");
}

std::string normal_form(const Definition& definition, std::string_view value) {
    const std::string_view text = trim(value);
    switch (definition.type) {
        case Type::int16:
        case Type::int32:
        case Type::int64:
            if (const auto number = parse_integer(text)) return std::to_string(*number);
            break;
        case Type::float64:
            if (definition.bounds.last != INT64_MAX) return without_exponent(text);
            break;
        case Type::list:
            return without_repeats(text);
        case Type::boolean:
            if (is_true(text)) return "true";
            if (equals_ignoring_case(text, "false")) return "false";
            break;
        case Type::string:
        case Type::class_name:
            break;
        case Type::password:
        case Type::unknown:
            return std::string(value);
    }
    return std::string(text);
}

std::optional<std::string> complaint(const Definition& definition, std::string_view value) {
    if (auto sentence = type_complaint(definition, value)) return sentence;
    return definition.check == nullptr ? std::nullopt : definition.check(definition.key, value);
}

Bounds integer_bounds(const Definition& definition) {
    const std::int64_t last = definition.type == Type::int16   ? INT16_MAX
                              : definition.type == Type::int32 ? INT32_MAX
                                                               : INT64_MAX;
    return {std::max(definition.bounds.first, -last - 1), std::min(definition.bounds.last, last)};
}

std::int64_t milliseconds_per_unit(std::string_view key) {
    if (key.ends_with(".hours")) return 3'600'000;
    if (key.ends_with(".minutes")) return 60'000;
    return 1;
}

Duration configured_time(std::int64_t milliseconds) {
    constexpr Duration never = Duration::seconds(86'400) * 3650;
    const bool is_never = milliseconds < 0 || milliseconds > never.milliseconds();
    return is_never ? never : Duration::milliseconds(milliseconds);
}

}  // namespace glasslog::config
