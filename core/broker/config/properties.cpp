// The format of server.properties. Source: java.util.Properties.load. Unlike there, the file is
// UTF-8, and a line without a value is an error.

#include "core/base/text/parse.hpp"
#include "core/broker/config/config.hpp"
#include "core/config/catalogue.hpp"

#include <algorithm>
#include <charconv>
#include <optional>

namespace glasslog::broker {
namespace {

// A line ends with LF, CR or CR LF.
std::string_view take_line(std::string_view& text) {
    const std::string_view line = text.substr(0, text.find_first_of("\r\n"));
    text.remove_prefix(line.size());
    if (text.starts_with('\r')) text.remove_prefix(1);
    if (text.starts_with('\n')) text.remove_prefix(1);
    return line;
}

// Two backslashes are one that belongs to the value.
bool is_continued(std::string_view line) {
    const std::size_t other_bytes = line.find_last_not_of('\\') + 1;
    return (line.size() - other_bytes) % 2 == 1;
}

// Removes \uXXXX from the start of `text`, and returns this unit of UTF-16.
std::optional<std::uint32_t> take_unit(std::string_view& text) {
    if (text.size() < 6 || !text.starts_with("\\u")) return std::nullopt;
    std::uint32_t unit = 0;
    const char* const end = text.data() + 6;
    if (std::from_chars(text.data() + 2, end, unit, 16).ptr != end) return std::nullopt;
    text.remove_prefix(6);
    return unit;
}

// Removes a character of one or two such units, and returns it in UTF-8.
std::optional<std::string> take_character(std::string_view& text) {
    std::optional<std::uint32_t> code = take_unit(text);
    if (!code) return std::nullopt;
    if (*code >= 0xD800 && *code <= 0xDFFF) {
        const std::uint32_t low = take_unit(text).value_or(0);
        if (*code >= 0xDC00 || low < 0xDC00 || low > 0xDFFF) return std::nullopt;
        code = 0x10000 + ((*code - 0xD800) << 10) + (low - 0xDC00);
    }
    if (*code < 0x80) return std::string(1, static_cast<char>(*code));
    const int following = *code < 0x800 ? 1 : *code < 0x10000 ? 2 : 3;
    std::string bytes(1, static_cast<char>(0xFF80U >> following | *code >> 6 * following));
    for (int i = following - 1; i >= 0; --i)
        bytes += static_cast<char>(0x80U | (*code >> 6 * i & 0x3FU));
    return bytes;
}

std::optional<std::string> unescaped(std::string_view text) {
    constexpr std::string_view letters = "tnrf";
    constexpr std::string_view controls = "\t\n\r\f";
    std::string plain;
    while (!text.empty()) {
        if (text.starts_with("\\u")) {
            const auto character = take_character(text);
            if (!character) return std::nullopt;
            plain += *character;
            continue;
        }
        const bool is_escaped = text.front() == '\\';
        if (is_escaped) text.remove_prefix(1);
        if (text.empty()) break;  // the backslash stood before a blank that was trimmed
        const std::size_t control = is_escaped ? letters.find(text.front()) : letters.npos;
        plain += control == letters.npos ? text.front() : controls[control];
        text.remove_prefix(1);
    }
    return plain;
}

// The place of the separator behind the key, or npos. A blank is one only after a setting of Kafka,
// so that other text is still reported.
std::size_t find_separator(std::string_view line) {
    const std::size_t blank = line.find_first_of(" \t\f");
    if (blank != line.npos &&
        config::find(config::Resource::broker, line.substr(0, blank)) != nullptr) {
        const std::string_view rest = trim(line.substr(blank));
        if (!rest.empty() && rest.front() != '=' && rest.front() != ':') return blank;
    }
    for (std::size_t i = 0; i < line.size(); ++i) {
        if (line[i] == '=' || line[i] == ':') return i;
        if (line[i] == '\\') ++i;
    }
    return line.npos;
}

Expected<void, InputError> add_setting(std::string_view line,
                                       const std::string& where,
                                       Properties& properties) {
    const std::size_t separator = find_separator(line);
    // The errors quote no value, because it may be a password or a part of one.
    if (separator == line.npos || separator == 0)
        return Unexpected{InputError{where, "this is not a setting", "key=value", {}}};
    const auto key = unescaped(trim(line.substr(0, separator)));
    const auto value = unescaped(trim(line.substr(separator + 1)));
    if (!key || !value) {
        return Unexpected{InputError{where,
                                     "the setting has a malformed \\u",
                                     "a character as \\uXXXX",
                                     "write a backslash as \\\\"}};
    }
    properties[*key] = *value;
    return {};
}

}  // namespace

Expected<Properties, InputError> parse_properties(std::string_view text, const std::string& where) {
    Properties properties;
    std::string logical;
    for (std::size_t line_number = 1; !text.empty(); ++line_number) {
        const std::string_view whole = take_line(text);
        std::string_view line = trim(whole);
        const bool is_comment = line.empty() || line.front() == '#' || line.front() == '!';
        if (logical.empty() && is_comment) continue;
        const bool has_more = is_continued(whole);
        if (has_more) line.remove_suffix(1);
        logical += line;
        if (logical.empty() || (has_more && !text.empty())) continue;
        TRY(add_setting(logical, fmt::format("{}:{}", where, line_number), properties));
        logical.clear();
    }
    return properties;
}

}  // namespace glasslog::broker
