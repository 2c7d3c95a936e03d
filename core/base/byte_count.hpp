#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <string>

namespace glasslog {

// "950 B", "12.3 MB". It rounds down.
inline std::string byte_count_text(std::int64_t bytes) {
    if (bytes < 1000) return fmt::format("{} B", bytes);
    const char* prefix = "kMGTPE";
    for (; bytes >= 1'000'000; bytes /= 1000)
        ++prefix;
    return fmt::format("{}.{} {}B", bytes / 1000, bytes % 1000 / 100, *prefix);
}

}  // namespace glasslog
