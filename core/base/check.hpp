#pragma once

// Assertions for conditions that only a bug in this code can violate. Enabled in every build.

#include <fmt/format.h>

#include <string>
#include <string_view>
#include <type_traits>

namespace glasslog {

// A failed assertion prints the line "FILE:LINE: MARK: WHAT (DETAIL)" with this mark, by which a
// parent process finds it in the output of its child.
inline constexpr std::string_view check_failed_mark = "CHECK failed";

}  // namespace glasslog

namespace glasslog::detail {

// Prints the line of a failed assertion to standard error and aborts.
[[noreturn]] void check_failed(const char* file,
                               int line,
                               const char* what,
                               const std::string& detail);

inline std::string check_detail() {
    return {};
}

template <typename... Args>
std::string check_detail(fmt::format_string<Args...> format, Args&&... args) {
    return fmt::format(format, std::forward<Args>(args)...);
}

}  // namespace glasslog::detail

// CHECK(fact) or CHECK(fact, "offset {} end {}", a, b). One fact for each CHECK.
#define CHECK(fact, ...)                                                                     \
    do {                                                                                     \
        if (!(fact)) [[unlikely]] {                                                          \
            ::glasslog::detail::check_failed(__FILE__,                                       \
                                             __LINE__,                                       \
                                             #fact,                                          \
                                             ::glasslog::detail::check_detail(__VA_ARGS__)); \
        }                                                                                    \
    } while (false)

#define UNREACHABLE(...)                            \
    ::glasslog::detail::check_failed(__FILE__,      \
                                     __LINE__,      \
                                     "unreachable", \
                                     ::glasslog::detail::check_detail(__VA_ARGS__))
