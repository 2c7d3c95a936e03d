#pragma once

// The trace file. Integers big-endian:
//   file   "GLTRACE\n", then frames
//   frame  type u8, length u32 of the body, crc32c u32 over type, length and body, body
//   header (type 1, first)  version u16 = 1, seed u64, build string, configuration string, machine
//                           string, steady i64, is_attached u8, scenario head string; string: u32
//                           length, bytes. The body may end before `machine` or `is_attached`.
//                           A reader skips fields that a later version adds
//   block  (type 2)  first time i64, last time i64 (ns), count u32, raw size u32, zstd frame of
//                    `raw size` bytes: `count` events
//   event  varints: time - previous time, id - previous id, node, id - cause or 0, id - second
//          cause or 0 (zigzag); kind, payload length (unsigned); payload. At the start of a block
//          both previous values are 0, so that it can be read alone.
//   index  (type 3, last; missing in a growing or torn file)  count u32, for each block: position
//          u64, first time, last time, count; then the position u64 of this frame, "GLINDEX\n"

#include "core/base/errors.hpp"
#include "core/trace/event.hpp"
#include "core/trace/file/clock_origin.hpp"
#include "core/trace/file/scenario_head.hpp"
#include "core/trace/file/sink.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::trace {

inline constexpr std::string_view file_magic = "GLTRACE\n";
inline constexpr std::string_view index_magic = "GLINDEX\n";
inline constexpr std::uint16_t file_version = 1;
inline constexpr std::size_t payload_bytes_max = 512 * 1024;
inline constexpr std::size_t configuration_bytes_max = 1024 * 1024;
inline constexpr std::size_t block_raw_bytes_max = 1024 * 1024;

// Describes the run. configuration: the scenario, or the broker's properties, truncated to
// configuration_bytes_max.
struct TraceHeader {
    std::uint64_t seed = 0;
    std::string build;
    std::string configuration;
    ClockOrigin origin = {};

    // True if a window has derived the events from what it saw of a running cluster.
    bool is_attached = false;

    // Present if the simulator can run `configuration` again to the same events.
    std::optional<ScenarioHead> scenario = {};

    friend bool operator==(const TraceHeader&, const TraceHeader&) = default;
};

// The position of a block in the file, and the times of its first and last event.
struct BlockPlace {
    std::uint64_t position = 0;
    Instant first;
    Instant last;
    std::uint32_t count = 0;

    friend bool operator==(const BlockPlace&, const BlockPlace&) = default;
};

// Collects the entries of the index frame while a file is written.
class FrameIndex {
public:
    // The next bytes of the file: one frame, or the magic and the header.
    void add(ByteView bytes);

    // The index frame; empty when there are more blocks than a reader accepts.
    std::vector<std::uint8_t> frame() const;

private:
    std::vector<BlockPlace> places_;
    std::uint64_t position_ = 0;
    bool is_too_long_ = false;
};

// A sole writer has the Sink to itself, and writes header and index. Joint writers share a
// thread-safe Sink, whose owner calls write_header() before their first event and writes the index
// after the last one.
enum class Share : std::uint8_t { sole, joint };

// Writes the magic and the header frame.
Expected<void, IoError> write_header(Sink& sink, const TraceHeader& header);

// Collects events into blocks of about 64 KiB before compression. After an error of the sink, which
// error() returns, later events are dropped, so that a full disk does not stop the run.
class TraceWriter {
public:
    // Writes the header.
    TraceWriter(Sink& sink, const TraceHeader& header);

    // One of several writers (Share::joint).
    explicit TraceWriter(Sink& sink);

    // Adds an event. An event with a payload above payload_bytes_max is not written, only counted.
    void add(const Event& event);

    // Writes the current block, so that a reader of the growing file gets all events so far.
    void flush();

    // Calls flush(), and writes the index if sole. No event may be added afterwards.
    void finish();

    const std::optional<IoError>& error() const { return error_; }

    std::uint64_t left_out_count() const { return left_out_; }

private:
    void send(const std::vector<std::uint8_t>& bytes);

    Sink& sink_;
    Share share_;
    std::vector<std::uint8_t> raw_;  // the block being built
    BlockPlace block_;
    EventId last_id_;  // the last id in the open block
    Instant last_time_;
    FrameIndex index_;  // if sole
    std::uint64_t left_out_ = 0;
    std::optional<IoError> error_;
};

}  // namespace glasslog::trace
