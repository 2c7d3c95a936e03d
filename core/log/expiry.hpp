#pragma once

// Compaction removes tombstones and transaction markers when their delete horizon has passed. A
// replica that has the older records, and copies the rest only afterwards, never learns of them.

#include "core/base/ids.hpp"

#include <cstdint>

namespace glasslog::log {

// What has expired in one log.
struct Expiry {
    Offset end{0};            // the log has all tombstones and markers from this offset on
    std::uint64_t count = 0;  // rises before the removal of further ones becomes visible
};

}  // namespace glasslog::log
