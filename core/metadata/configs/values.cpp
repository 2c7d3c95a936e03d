#include "core/metadata/configs/values.hpp"

#include "core/base/text/parse.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

namespace glasslog::metadata {

namespace {

// Enough for every float64.
constexpr std::int64_t decimal_exponent_max = 324;
constexpr std::size_t decimal_digits_max = 100;

bool equals_ignoring_case(std::string_view text, std::string_view lower) {
    return std::equal(text.begin(), text.end(), lower.begin(), lower.end(), [](char a, char b) {
        return (a >= 'A' && a <= 'Z' ? static_cast<char>(a - 'A' + 'a') : a) == b;
    });
}

struct IntegerRange {
    std::int64_t first;
    std::int64_t last;
};

IntegerRange range_of(ConfigType type) {
    if (type == ConfigType::int16) return {INT16_MIN, INT16_MAX};
    if (type == ConfigType::int32) return {INT32_MIN, INT32_MAX};
    return {INT64_MIN, INT64_MAX};
}

bool is_retention_time_of_broker(std::string_view name) {
    return name == "log.retention.ms" || name == "log.retention.minutes" ||
           name == "log.retention.hours";
}

std::optional<std::string> integer_complaint(const ConfigDefinition& definition,
                                             std::string_view value) {
    const IntegerRange range = range_of(definition.type);
    const std::optional<std::int64_t> number = parse_integer(value);
    if (!number || *number < range.first || *number > range.last) {
        return fmt::format("{}: '{}' is not a valid integer", definition.name, value);
    }
    if (*number == 0 && is_retention_time_of_broker(definition.name)) {
        return fmt::format("{}: 0 would delete the records of all topics; use -1 for no limit",
                           definition.name);
    }
    if (*number < definition.bounds.first) {
        return fmt::format("{}: {} is less than the minimum {}",
                           definition.name,
                           *number,
                           definition.bounds.first);
    }
    if (*number > definition.bounds.last) {
        return fmt::format("{}: {} is greater than the maximum {}",
                           definition.name,
                           *number,
                           definition.bounds.last);
    }
    return std::nullopt;
}

// Compares decimal numbers as text, by integer part and fraction, because core has no floating
// point. In normal form, only settings without limits have an exponent (1.7E308).
std::optional<std::string> decimal_complaint(const ConfigDefinition& definition,
                                             std::string_view value) {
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
        return fmt::format("{}: '{}' is not a number", definition.name, value);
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
                           definition.name,
                           value,
                           definition.bounds.first,
                           definition.bounds.last);
    }
    return std::nullopt;
}

bool is_allowed(const ConfigBounds& bounds, std::string_view word) {
    return bounds.words.empty() ||
           std::find(bounds.words.begin(), bounds.words.end(), word) != bounds.words.end();
}

std::string allowed_words(const ConfigBounds& bounds) {
    return fmt::format("{}", fmt::join(bounds.words, ", "));
}

bool is_partition_and_broker(std::string_view word) {
    return word.find_first_not_of("0123456789:") == std::string_view::npos &&
           std::ranges::count(word, ':') == 1 && word.front() != ':' && word.back() != ':';
}

std::optional<std::string> throttled_replicas_complaint(const ConfigDefinition& definition,
                                                        std::string_view value) {
    if (trim(value) == "*") return std::nullopt;
    for (const std::string_view word : words_of(value)) {
        if (word.empty() || is_partition_and_broker(word)) continue;
        return fmt::format("{}: '{}' is not PARTITION:BROKER; use a list like 0:1,0:2, or only *",
                           definition.name,
                           word);
    }
    return std::nullopt;
}

std::optional<std::string> list_complaint(const ConfigDefinition& definition,
                                          std::string_view value) {
    for (const std::string_view word : words_of(value)) {
        if (is_allowed(definition.bounds, word)) continue;
        return fmt::format("{}: '{}' is not one of {}",
                           definition.name,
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

std::string normal_form(const ConfigDefinition& definition, std::string_view value) {
    const std::string_view text = trim(value);
    switch (definition.type) {
        case ConfigType::int16:
        case ConfigType::int32:
        case ConfigType::int64:
            if (const auto number = parse_integer(text)) return std::to_string(*number);
            break;
        case ConfigType::float64:
            if (definition.bounds.last != INT64_MAX) return without_exponent(text);
            break;
        case ConfigType::list:
            return without_repeats(text);
        case ConfigType::boolean:
            if (is_true(text)) return "true";
            if (equals_ignoring_case(text, "false")) return "false";
            break;
        case ConfigType::string:
        case ConfigType::class_name:
            break;
        case ConfigType::password:
        case ConfigType::unknown:
            return std::string(value);
    }
    return std::string(text);
}

std::optional<std::string> complaint(const ConfigDefinition& definition, std::string_view value) {
    switch (definition.type) {
        case ConfigType::int16:
        case ConfigType::int32:
        case ConfigType::int64:
            return integer_complaint(definition, value);
        case ConfigType::float64:
            return decimal_complaint(definition, normal_form(definition, value));
        case ConfigType::list:
            if (definition.name.ends_with(".throttled.replicas"))
                return throttled_replicas_complaint(definition, value);
            return list_complaint(definition, value);
        case ConfigType::boolean:
            if (is_true(value)) return std::nullopt;
            if (equals_ignoring_case(trim(value), "false")) return std::nullopt;
            return fmt::format("{}: '{}' is neither true nor false", definition.name, value);
        case ConfigType::string:
            if (is_allowed(definition.bounds, trim(value))) return std::nullopt;
            return fmt::format("{}: '{}' is not one of {}",
                               definition.name,
                               value,
                               allowed_words(definition.bounds));
        case ConfigType::class_name:
        case ConfigType::password:
        case ConfigType::unknown:
            return std::nullopt;
    }
    return std::nullopt;
}

std::optional<std::string> client_match_complaint(std::string_view match) {
    static constexpr std::array<std::string_view, 6> selectors{"client_id",
                                                               "client_instance_id",
                                                               "client_software_name",
                                                               "client_software_version",
                                                               "client_source_address",
                                                               "client_source_port"};
    const ConfigBounds bounds{.words = selectors};
    for (const std::string_view word : words_of(match)) {
        const std::size_t sign = word.find('=');
        if (sign != std::string_view::npos && is_allowed(bounds, trim(word.substr(0, sign))))
            continue;
        return fmt::format("match: '{}' is not SELECTOR=PATTERN with one of {}",
                           word,
                           allowed_words(bounds));
    }
    return std::nullopt;
}

}  // namespace glasslog::metadata
