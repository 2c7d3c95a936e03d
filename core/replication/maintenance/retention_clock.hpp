#pragma once

// RetentionClock is the wall clock, for the age of records and producers. When the wall clock jumps
// ahead, as with a wrong time server, young records would look old and be deleted. So a jump is
// ignored for an hour; then the new time is believed, because a clock that was wrong before can
// also jump to the right time. The test `IgnoresAJumpAheadForAnHour` checks it.

#include "core/base/time.hpp"

#include <optional>

namespace glasslog::replication {

class RetentionClock {
public:
    static constexpr Duration jump_min = Duration::seconds(60);
    static constexpr Duration jump_ignored = Duration::seconds(3600);

    struct Reading {
        WallTime time;
        std::optional<Duration> new_jump;  // set by the first reading after a jump ahead
    };

    // The arguments are both clocks, read at the same time. It is called every
    // log.retention.check.interval.ms.
    Reading read(Instant now, WallTime wall);

private:
    struct Pair {
        Instant steady;
        WallTime wall;
    };

    std::optional<Pair> believed_;
    std::optional<Instant> jumped_at_;
};

}  // namespace glasslog::replication
