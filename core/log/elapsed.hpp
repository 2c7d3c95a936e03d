#pragma once

// Clients may set a timestamp to any 64-bit value, so the difference of two can overflow.

#include "core/base/time.hpp"

#include <cstdint>

namespace glasslog::log {

// Returns the milliseconds from `since` to `until`, negative if `until` is earlier. The result
// saturates.
inline std::int64_t elapsed_ms(WallTime since, WallTime until) {
    std::int64_t elapsed = 0;
    const bool overflows =
        __builtin_sub_overflow(until.milliseconds(), since.milliseconds(), &elapsed);
    if (!overflows) return elapsed;
    return until > since ? INT64_MAX : INT64_MIN;
}

}  // namespace glasslog::log
