#pragma once

// Formatting of ids, times and uuids. The implementation is in format.cpp, because a formatter
// derived from fmt::formatter takes 0.7 to 3 s to compile in each file that prints an id.

#include <fmt/core.h>

#include <cstdint>
#include <string_view>

namespace glasslog {

// Supports alignment and width ("{:>12}"); any other format specification does not compile.
class Padding {
public:
    constexpr auto parse(fmt::format_parse_context& context) {
        auto at = context.begin();
        if (at != context.end() && (*at == '<' || *at == '>')) side_ = *at++;
        for (; at != context.end() && *at >= '0' && *at <= '9'; ++at)
            width_ = width_ * 10 + static_cast<std::size_t>(*at - '0');
        return at;  // fmt rejects what is left before the brace.
    }

protected:
    fmt::appender put(std::string_view text, char usual_side, fmt::format_context& context) const;
    fmt::appender put(std::int64_t number, fmt::format_context& context) const;
    fmt::appender put(std::uint64_t number, fmt::format_context& context) const;

private:
    char side_ = 0;
    std::size_t width_ = 0;
};

}  // namespace glasslog
