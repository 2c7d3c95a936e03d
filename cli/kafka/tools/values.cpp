#include "cli/kafka/tools/values.hpp"

#include "core/base/text/parse.hpp"
#include "core/config/values.hpp"
#include "core/os/os_clock.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <ctime>
#include <re2/re2.h>

namespace glasslog::cli::kafka {
namespace {

std::string_view short_class_name(std::string_view name) {
    return trim(name.substr(name.rfind('.') + 1));
}

Unexpected<InputError> java_class_error(const std::string& name, std::string hint) {
    return Unexpected{InputError{name, "this class needs Java", {}, std::move(hint)}};
}

}  // namespace

Converted without_brackets(const std::string& setting) {
    const std::size_t open = setting.find("=[");
    if (open == setting.npos || !setting.ends_with(']')) return setting;
    return setting.substr(0, open + 1) + setting.substr(open + 2, setting.size() - open - 3);
}

Converted unless_unset(const std::string& number) {
    return number == "-1" ? "" : number;
}

Converted at_least_one(const std::string& number) {
    return number == "0" ? "1" : number;
}

Converted gzip_by_default(const std::string& codec) {
    return codec.empty() ? "gzip" : codec;
}

Converted pattern_of_list(const std::string& text) {
    if (text.find('{') != text.npos) return text;
    return fmt::format("{}", fmt::join(split_list(text, ','), "|"));
}

Converted without_backslashes(const std::string& pattern) {
    std::string text = pattern;
    std::erase(text, '\\');
    return text;
}

Converted time_of_date(const std::string& text) {
    const re2::RE2 form(
        R"((\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d{3}))?(?:Z|([+-])(\d\d):?(\d\d)?)?)");
    std::string date;
    std::string milliseconds;
    std::string sign;
    std::string hours;
    std::string minutes;
    std::tm parts{};
    if (!re2::RE2::FullMatch(text, form, &date, &milliseconds, &sign, &hours, &minutes) ||
        ::strptime(date.c_str(), "%Y-%m-%dT%H:%M:%S", &parts) == nullptr) {
        return Unexpected{InputError{"--to-datetime",
                                     fmt::format("'{}' is not a time", text),
                                     "YYYY-MM-DDThh:mm:ss.sss",
                                     "it is in UTC, unless it ends in an offset such as -03:00"}};
    }
    const auto number = [](const std::string& digits) {
        return parse_digits<std::int64_t>(digits).value_or(0);
    };
    const std::int64_t offset = (sign == "-" ? -60 : 60) * (number(hours) * 60 + number(minutes));
    return std::to_string((::timegm(&parts) - offset) * 1'000 + number(milliseconds));
}

Converted time_before_now(const std::string& duration) {
    if (const auto ago = config::parse_reset_duration("by_duration:" + duration))
        return std::to_string(
            std::max<std::int64_t>(os::OsClock().wall().milliseconds() - *ago, 0));
    return Unexpected{InputError{"--by-duration",
                                 fmt::format("'{}' is not a duration", duration),
                                 "PnDTnHnMnS",
                                 "for example PT5M"}};
}

Converted special_time(const std::string& text) {
    return text == "latest"          ? "-1"
           : text == "earliest"      ? "-2"
           : text == "max-timestamp" ? "-3"
                                     : text;
}

Converted type_of_deserializer(const std::string& name) {
    constexpr std::pair<std::string_view, const char*> types[] = {
        {"StringDeserializer", "text"},
        {"ByteArrayDeserializer", "text"},
        {"ShortDeserializer", "int16"},
        {"IntegerDeserializer", "int32"},
        {"LongDeserializer", "int64"},
        {"DoubleDeserializer", "float64"}};
    for (const auto& [known, type] : types) {
        if (short_class_name(name) == known) return std::string(type);
    }
    return java_class_error(
        name,
        "for Avro, JSON Schema and Protobuf, use: glasslog consume --schema-registry URL");
}

Converted default_class_only(const std::string& name) {
    if (short_class_name(name) == "DefaultMessageFormatter" ||
        short_class_name(name) == "LineMessageReader")
        return std::string();
    return java_class_error(name, "see all fields of records with: glasslog consume --json");
}

}  // namespace glasslog::cli::kafka
