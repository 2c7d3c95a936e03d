#pragma once

// Scrubber reads the files of a quorum node at intervals: the log, the newest snapshot and the
// small files. A running node rarely reads them otherwise, so damage would stay hidden until a
// start, when the state in memory can no longer replace them.

#include "core/raft/driver/metadata_log.hpp"
#include "core/runtime/gate.hpp"

namespace glasslog::raft {

class Scrubber {
public:
    // With a rate of 0, it does nothing.
    Scrubber(const runtime::Runtime& runtime,
             MetadataLog& log,
             std::int64_t bytes_per_second,
             Duration interval)
        : runtime_(runtime), log_(log), bytes_per_second_(bytes_per_second), interval_(interval) {}

    // Called when the log is open.
    void start();
    void stop();

private:
    void begin_pass();
    void scrub(Offset from);
    void end_pass();

    const runtime::Runtime& runtime_;
    MetadataLog& log_;
    std::int64_t bytes_per_second_;
    Duration interval_;
    Instant next_pass_;
    runtime::Timer timer_;
    runtime::Gate gate_;
};

}  // namespace glasslog::raft
