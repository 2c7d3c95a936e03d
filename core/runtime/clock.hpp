#pragma once

// The two clocks of a node.

#include "core/base/time.hpp"

namespace glasslog::runtime {

class Clock {
public:
    virtual ~Clock() = default;

    // Returns the monotonic time, which starts at zero when the node starts.
    virtual Instant now() const = 0;

    // This clock may jump. Use it only for record timestamps and for settings that Kafka defines in
    // wall time.
    virtual WallTime wall() const = 0;
};

}  // namespace glasslog::runtime
