#include "sim/faults/duration_text.hpp"

#include <fmt/format.h>

#include <cstdint>

namespace glasslog::sim {

std::string duration_text(Duration duration) {
    std::int64_t count = duration.nanoseconds();
    for (const char* const unit : {"ns", "us", "ms"}) {
        if (count % 1000 != 0) return fmt::format("{}{}", count, unit);
        count /= 1000;
    }
    return fmt::format("{}s", count);
}

}  // namespace glasslog::sim
