#include "cli/common/key_values.hpp"

#include "core/config/advice.hpp"
#include "core/protocol/codec/limits.hpp"

#include <fmt/format.h>

#include <utility>

namespace glasslog::cli {

Expected<std::map<std::string, std::string>, InputError> parse_key_values(
    const std::vector<std::string>& texts, const std::string& where) {
    std::map<std::string, std::string> configs;
    for (const std::string& text : texts) {
        const std::size_t equals = text.find('=');
        if (equals == std::string::npos || equals == 0) {
            return Unexpected{InputError{where,
                                         fmt::format("'{}' is not a setting", text),
                                         "key=value, for example retention.ms=60000",
                                         {}}};
        }
        std::string value = text.substr(equals + 1);
        if (value.size() > protocol::string_bytes_max) {
            return Unexpected{
                InputError{where,
                           fmt::format("the value of {} is {} bytes long",
                                       text.substr(0, equals),
                                       value.size()),
                           fmt::format("at most {} bytes", protocol::string_bytes_max),
                           {}}};
        }
        configs[text.substr(0, equals)] = std::move(value);
    }
    return configs;
}

void warn_of_ignored(const std::string& command,
                     protocol::ConfigResourceType type,
                     const std::map<std::string, std::string>& settings) {
    for (const auto& [key, value] : settings) {
        if (const auto warning = config::dynamic_setting_warning(type, key))
            fmt::print(stderr, "glasslog {}: warning: {}\n", command, *warning);
    }
}

}  // namespace glasslog::cli
