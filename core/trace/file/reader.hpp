#pragma once

// Reads a trace from bytes as they arrive: from a pipe, a growing file or a complete file. Invalid
// bytes are rejected. Memory use is at most a small multiple of the bytes received, plus one block.
// Callers keep the events, so their total size is limited too: see docs/reference/trace-format.md.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/trace/event.hpp"
#include "core/trace/file/writer.hpp"

#include <cstdint>
#include <optional>
#include <vector>

namespace glasslog::trace {

// Call feed() with the bytes that arrived, then next() until it returns no event; repeat.
class TraceReader {
public:
    void feed(ByteView bytes);

    // The next event; empty when more bytes are needed, or at the end. After an error every call
    // returns the same error; the events before it are valid.
    Expected<std::optional<Event>, DecodeError> next();

    // Set once next() has read the header frame.
    const std::optional<TraceHeader>& header() const { return header_; }

    // True after the index frame, the last one of a complete trace.
    bool is_finished() const { return is_finished_; }

    // Bytes of an incomplete frame: at the end of a file, its torn tail.
    std::size_t pending_bytes() const { return buffer_.size() - at_; }

private:
    Expected<bool, DecodeError> read_frame();
    Expected<void, DecodeError> open_frame(std::uint8_t type, ByteView body);
    Expected<Event, DecodeError> read_event();
    DecodeError fail(DecodeError error);
    void consume(std::size_t count);

    std::vector<std::uint8_t> buffer_;
    std::size_t at_ = 0;          // first byte of buffer_ not consumed
    std::uint64_t consumed_ = 0;  // bytes of the stream before at_
    std::uint64_t expanded_ = 0;  // memory of the events of all blocks so far
    bool has_magic_ = false;
    bool is_finished_ = false;
    std::optional<TraceHeader> header_;
    std::optional<DecodeError> error_;

    Bytes block_;  // raw bytes of the open block
    std::size_t block_at_ = 0;
    std::uint32_t block_left_ = 0;  // events
    Event previous_;                // only its time and id
};

// All readable events of a file, sorted by time, since each reactor of a node writes its own
// blocks. error: why reading stopped early; a torn tail is not an error.
struct TraceFile {
    TraceHeader header;
    std::vector<Event> events;
    std::size_t torn_bytes = 0;
    std::optional<DecodeError> error;
};

// Returns an error only when the header cannot be read.
Expected<TraceFile, DecodeError> read_trace(ByteView file);

}  // namespace glasslog::trace
