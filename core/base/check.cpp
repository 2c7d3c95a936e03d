#include "core/base/check.hpp"

#include <cstdio>
#include <cstdlib>

namespace glasslog::detail {

void check_failed(const char* file, int line, const char* what, const std::string& detail) {
    std::string text = fmt::format("{}:{}: {}: {}", file, line, check_failed_mark, what);
    text += detail.empty() ? "\n" : fmt::format(" ({})\n", detail);
    std::fputs(text.c_str(), stderr);
    std::fflush(stderr);
    std::abort();
}

}  // namespace glasslog::detail
