#pragma once

// StallDetector: the machine that tells a stalled disk from a slow one. It looks at the counts of a
// log directory's operations at a fixed interval.
//
// The disk has stalled if operations of one kind have been waiting for the timeout, and none of
// that kind has ended meanwhile. A single large sync can take as long on a disk that works. So
// after half of the time the machine asks for a probe: a small write with a sync, which ends on
// such a disk. Only looks are counted, and not the time between them, so a paused process blames no
// disk.

#include "core/base/time.hpp"
#include "core/runtime/disk.hpp"

#include <array>
#include <cstdint>

namespace glasslog::broker {

class StallDetector {
public:
    // One operation that never ends is a stall after this many probes.
    static constexpr std::int32_t probe_count_max = 10;

    struct Verdict {
        bool is_stalled = false;
        bool wants_probe = false;
    };

    explicit StallDetector(Duration timeout) : timeout_(timeout) {}

    // `interval` is the planned time since the last look.
    Verdict look(const runtime::DiskProgress& progress, Duration interval);

private:
    Duration timeout_;
    runtime::DiskProgress last_;
    std::array<Duration, 4> waits_{};  // by DiskWork
    std::int32_t probe_count_ = 0;     // since the disk was idle
    bool has_probed_ = false;          // during the present wait
};

}  // namespace glasslog::broker
