#include "core/config/checks.hpp"

#include "core/base/text/parse.hpp"
#include "core/config/values.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::config {
namespace {

bool is_partition_and_broker(std::string_view word) {
    return word.find_first_not_of("0123456789:") == std::string_view::npos &&
           std::ranges::count(word, ':') == 1 && word.front() != ':' && word.back() != ':';
}

}  // namespace

std::optional<std::string> zero_complaint(std::string_view key, std::string_view value) {
    if (parse_integer(value) != 0) return std::nullopt;
    return fmt::format("{}: use a positive time, or -1 for no limit", key);
}

std::optional<std::string> throttled_replicas_complaint(std::string_view key,
                                                        std::string_view value) {
    if (trim(value) == "*") return std::nullopt;
    for (const std::string_view word : words_of(value)) {
        if (word.empty() || is_partition_and_broker(word)) continue;
        return fmt::format("{}: '{}' is not PARTITION:BROKER; use a list like 0:1,0:2, or only *",
                           key,
                           word);
    }
    return std::nullopt;
}

std::optional<std::string> client_match_complaint(std::string_view key, std::string_view value) {
    static constexpr std::string_view selectors[] = {"client_id",
                                                     "client_instance_id",
                                                     "client_software_name",
                                                     "client_software_version",
                                                     "client_source_address",
                                                     "client_source_port"};
    for (const std::string_view word : words_of(value)) {
        const std::size_t sign = word.find('=');
        if (sign != word.npos && std::ranges::count(selectors, trim(word.substr(0, sign))) > 0)
            continue;
        return fmt::format("{}: '{}' is not SELECTOR=PATTERN with one of {}",
                           key,
                           word,
                           fmt::join(selectors, ", "));
    }
    return std::nullopt;
}

std::optional<std::string> offset_reset_complaint(std::string_view key, std::string_view value) {
    if (value == "earliest" || value == "latest" || parse_reset_duration(value))
        return std::nullopt;
    return fmt::format("{} must be earliest, latest, or a duration like by_duration:PT1H", key);
}

}  // namespace glasslog::config
