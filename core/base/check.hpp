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
[[noreturn]] void check_failed(
    const char* file, int line, const char* what, fmt::string_view format, fmt::format_args args);

[[noreturn]] void fail_check(const char* file, int line, const char* what);

// The text is made out of line, so that a small function with a CHECK can still be inlined.
template <typename... Args>
[[noreturn, gnu::cold, gnu::noinline]] void fail_check(const char* file,
                                                       int line,
                                                       const char* what,
                                                       fmt::format_string<Args...> format,
                                                       Args&&... args) {
    check_failed(file, line, what, format, fmt::make_format_args(args...));
}

}  // namespace glasslog::detail

// CHECK(fact) or CHECK(fact, "offset {} end {}", a, b). One fact for each CHECK.
#define CHECK(fact, ...)                                                                          \
    do {                                                                                          \
        if (!(fact)) [[unlikely]] {                                                               \
            ::glasslog::detail::fail_check(__FILE__, __LINE__, #fact __VA_OPT__(, ) __VA_ARGS__); \
        }                                                                                         \
    } while (false)

#define UNREACHABLE(...) \
    ::glasslog::detail::fail_check(__FILE__, __LINE__, "unreachable" __VA_OPT__(, ) __VA_ARGS__)
