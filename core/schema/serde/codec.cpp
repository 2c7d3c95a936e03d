#include "core/schema/serde/codec.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <optional>

namespace glasslog::schema {
namespace {

bool is_deeper(const Json& json, int depth) {
    if (!json.is_structured()) return false;
    return depth == 0 || std::any_of(json.begin(), json.end(), [depth](const Json& child) {
               return is_deeper(child, depth - 1);
           });
}

template <typename Number>
std::optional<Number> number_in(std::string_view text) {
    Number number{};
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    return error == std::errc() ? std::optional(number) : std::nullopt;
}

// Returns "-1200" for "-1.2e3". Empty unless the number is an int64 or a uint64.
std::optional<std::string> as_integer(std::string_view number) {
    constexpr std::int64_t digits_max = 20;
    const std::size_t mark = std::min(number.find_first_of("eE"), number.size());
    const std::size_t point = std::min(number.find('.'), mark);
    std::string digits(number.substr(0, mark));
    std::erase_if(digits, [](char c) { return c == '-' || c == '.'; });
    const std::size_t first = digits.find_first_not_of('0');
    if (first == digits.npos) return "0";
    std::string_view power = mark == number.size() ? "0" : number.substr(mark + 1);
    if (power.starts_with('+')) power.remove_prefix(1);
    const bool is_negative = number.starts_with('-');
    digits = digits.substr(first, digits.find_last_not_of('0') + 1 - first);
    const std::int64_t length = static_cast<std::int64_t>(point) - is_negative -
                                static_cast<std::int64_t>(first) +
                                number_in<std::int32_t>(power).value_or(INT32_MAX);
    if (length < std::ssize(digits) || length > digits_max) return std::nullopt;
    digits.resize(static_cast<std::size_t>(length), '0');
    if (is_negative) digits.insert(digits.begin(), '-');
    if (number_in<std::int64_t>(digits) || number_in<std::uint64_t>(digits)) return digits;
    return std::nullopt;
}

// `replace` returns the new text of a number, or nothing to keep it.
std::string replace_numbers(std::string_view json, auto replace) {
    std::string result;
    for (std::size_t at = 0, end = 1; at < json.size(); at = end++) {
        const bool is_number = json[at] == '-' || (json[at] >= '0' && json[at] <= '9');
        if (is_number) end = std::min(json.find_first_not_of("0123456789+-.eE", at), json.size());
        if (json[at] == '"') {
            while (end < json.size() && json[end] != '"')
                end += json[end] == '\\' ? 2U : 1U;
            ++end;
        }
        const std::string_view token = json.substr(at, end - at);
        const std::optional<std::string> other = is_number ? replace(token) : std::nullopt;
        result += other ? std::string_view(*other) : token;
    }
    return result;
}

}  // namespace

std::string with_exact_integers(std::string_view json) {
    return replace_numbers(json, [](std::string_view number) {
        const bool is_large = std::abs(number_in<double>(number).value_or(0)) >= 0x1p53;
        return is_large ? as_integer(number) : std::nullopt;
    });
}

std::string with_plain_fractions(std::string_view json) {
    return replace_numbers(json, [](std::string_view number) -> std::optional<std::string> {
        const double nearest = number_in<double>(number).value_or(0);  // 0 for 1e-999
        if (nearest != std::trunc(nearest) || as_integer(number)) return std::nullopt;
        return "0.5";
    });
}

Result<std::unique_ptr<Codec>> make_codec(const Schema& schema) {
    if (schema.type == "AVRO") return make_avro_codec(schema);
    if (schema.type == "JSON") return make_json_codec(schema);
    if (schema.type == "PROTOBUF") return make_protobuf_codec(schema);
    return invalid("its type {} is not AVRO, JSON or PROTOBUF", schema.type);
}

Result<Json> parse_json(std::string_view text) {
    // The parser would stop at a zero byte and skip a byte order mark; other programs do not.
    if (text.find('\0') != text.npos || text.starts_with("\xef"))
        return invalid("not JSON: a zero byte or a byte order mark");
    try {
        Json json = Json::parse(text);
        if (is_deeper(json, depth_max)) return invalid("nested more than {} deep", depth_max);
        return json;
    } catch (const Json::exception& error) {
        const std::string_view what = error.what();  // "[json.exception.parse_error.101] parse …"
        return invalid("not JSON: {}", what.substr(what.find(' ') + 1));
    }
}

Result<std::string> string_json(std::string_view text) {
    try {
        return Json(text).dump();
    } catch (const Json::exception&) {
        return invalid("a string in it is not UTF-8");
    }
}

}  // namespace glasslog::schema
