#pragma once

// The destination of the trace of `glasslog broker`: with --trace a file, or a ring buffer written
// at shutdown; and programs that watch the broker.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/broker/config/config.hpp"
#include "core/os/trace/file_sink.hpp"
#include "core/os/trace/trace_feed.hpp"
#include "core/trace/file/clock_origin.hpp"
#include "core/trace/file/sink.hpp"

#include <memory>
#include <string>

namespace glasslog::cli {

class TraceOutput {
public:
    // where: "FILE"; "ring:64MiB", which finish() writes to glasslog.trace; "" for no trace.
    // origin: what the clock of the events showed at time 0.
    static Expected<std::unique_ptr<TraceOutput>, InputError> open(
        const std::string& where,
        const broker::Properties& properties,
        const trace::ClockOrigin& origin);

    // Gets all events, and passes them to the file.
    os::TraceFeed& feed() { return *feed_; }

    // A ring buffer supports only one reactor, because it has no lock.
    bool is_ring() const { return ring_ != nullptr; }

    // Call it after the last event. Writes the index and the ring buffer. Returns the first error
    // of all writes.
    Expected<void, IoError> finish();

private:
    std::unique_ptr<trace::RingSink> ring_;
    std::unique_ptr<os::FileSink> file_;
    std::unique_ptr<os::TraceFeed> feed_;
};

}  // namespace glasslog::cli
