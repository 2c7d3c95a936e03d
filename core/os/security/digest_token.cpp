#include "core/os/security/digest_token.hpp"

#include "core/base/text/parse.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace glasslog::os {

Expected<std::string, std::string> checked_digest_token(std::string_view token,
                                                        std::optional<std::string_view> realm) {
    constexpr std::size_t token_bytes_max = 4096;  // RFC 2831, section 2.1.2
    if (token.size() > token_bytes_max) return Unexpected{"the token is too long"};
    if (token.empty()) return std::string();
    const auto is_letter = [](char c) { return (c >= 'a' && c <= 'z') || c == '-'; };
    const auto is_special = [](char c) { return c == '"' || c == '\\' || c == '\0'; };
    std::vector<std::string> directives;
    bool has_realm = false;
    for (const std::string_view directive : split_list(token, ',')) {
        const std::size_t equals = directive.find('=');
        if (equals == directive.npos) return Unexpected{"the token is malformed"};
        const std::string_view name = trim(directive.substr(0, equals));
        std::string_view value = trim(directive.substr(equals + 1));
        if (value.size() >= 2 && value.starts_with('"') && value.ends_with('"'))
            value = value.substr(1, value.size() - 2);
        if (name.empty() || !std::ranges::all_of(name, is_letter) ||
            std::ranges::any_of(value, is_special))
            return Unexpected{"the token is malformed"};
        has_realm |= name == "realm" && value == realm;
        directives.push_back(fmt::format("{}=\"{}\"", name, value));
    }
    if (realm && !has_realm) return Unexpected{fmt::format("the token lacks the realm {}", *realm)};
    return fmt::format("{}", fmt::join(directives, ","));
}

}  // namespace glasslog::os
