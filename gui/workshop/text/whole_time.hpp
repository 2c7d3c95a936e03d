#pragma once

// The workshop stops its run only at whole milliseconds, so that the times in its text are short.

#include "core/base/time.hpp"

namespace glasslog::gui::workshop {

inline constexpr Duration tick = Duration::milliseconds(1);

constexpr Instant tick_at_or_before(Instant time) {
    return Instant() + Duration::milliseconds((time - Instant()).milliseconds());
}

constexpr Instant tick_at_or_after(Instant time) {
    return tick_at_or_before(time + (tick - Duration::nanoseconds(1)));
}

}  // namespace glasslog::gui::workshop
