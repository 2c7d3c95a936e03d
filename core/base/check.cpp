#include "core/base/check.hpp"

#include <cstdio>
#include <cstdlib>

namespace glasslog::detail {

void check_failed(
    const char* file, int line, const char* what, fmt::string_view format, fmt::format_args args) {
    const std::string detail = fmt::vformat(format, args);
    std::string text = fmt::format("{}:{}: {}: {}", file, line, check_failed_mark, what);
    text += detail.empty() ? "\n" : fmt::format(" ({})\n", detail);
    std::fputs(text.c_str(), stderr);
    std::fflush(stderr);
    std::abort();
}

void fail_check(const char* file, int line, const char* what) {
    check_failed(file, line, what, "", {});
}

}  // namespace glasslog::detail
