#pragma once

// The limits that clients can reach. core/trace/limits.hpp names them and warns of them.

#include "core/base/time.hpp"
#include "core/runtime/counters.hpp"

#include <cstddef>
#include <cstdint>

namespace glasslog::runtime {

enum class Limit : std::uint8_t {
    connections,
    request_memory,
    group_memory,
    transaction_memory,
    producers,
    fetch_sessions,
    share_sessions,
    share_state
};

inline constexpr std::size_t limit_count = 8;

// What one reactor remembers of a limit.
struct LimitRecord {
    Tally hits;
    Instant next_warning_at;  // that it is near
    Instant next_report_at;   // that it was hit
};

}  // namespace glasslog::runtime
