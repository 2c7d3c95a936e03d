#pragma once

// Each limit that clients can reach warns before it is reached, and counts how often it has held
// somebody back. A reactor logs each of the two at most every ten minutes.

#include "core/runtime/limits.hpp"
#include "core/runtime/runtime.hpp"

#include <string_view>

namespace glasslog::trace {

using runtime::Limit;

struct LimitUse {
    std::int64_t used = 0;
    std::int64_t max = 0;

    bool is_near() const { return used >= max - max / 5; }
};

// Its label in the metrics.
std::string_view limit_name(Limit limit);

// Warns if four fifths are used.
void note_use(const runtime::Runtime& runtime, Limit limit, LimitUse use);

// Called when the limit delays, refuses or evicts something of `tenant`, which may be empty.
void note_hit(const runtime::Runtime& runtime, Limit limit, std::string_view tenant);

}  // namespace glasslog::trace
