#pragma once

// Splits a byte stream into frames, each with an int32 length before it. Uses at most twice as much
// memory as bytes were received of this frame or a recent one, even if its length is larger.

#include "core/base/bytes.hpp"
#include "core/runtime/transport.hpp"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <variant>
#include <vector>

namespace glasslog::rpc {

// The length is negative or above the limit. The rest of the stream cannot be read.
struct BadFrameLength {
    std::int64_t announced_bytes = 0;
};

// The size of one read, unless the rest of a frame is larger.
inline constexpr std::size_t read_bytes_usual = 64 * 1024;

class FrameBuffer {
public:
    struct NeedsMore {};

    // The first bytes of a request.
    struct Start {
        std::int32_t frame_bytes = 0;
        std::int16_t api_key = 0;
        std::int16_t api_version = 0;
    };

    using Next = std::variant<NeedsMore, Bytes, BadFrameLength>;

    // trusted_bytes: how much memory the length of a frame alone may reserve. A frame up to this
    // size is received in place.
    explicit FrameBuffer(std::size_t frame_bytes_max, std::size_t trusted_bytes = 0)
        : frame_bytes_max_(frame_bytes_max), trusted_bytes_(trusted_bytes) {}

    void set_limit(std::size_t frame_bytes_max) { frame_bytes_max_ = frame_bytes_max; }

    // Adds the next bytes of the stream. A frame that fills most of its chunk is not copied.
    void append(Bytes chunk);

    // The next complete frame without its length. After BadFrameLength always returns
    // BadFrameLength.
    Next next();

    // The start of the next frame, as soon as it has arrived. It is not validated.
    std::optional<Start> peek() const;

    // Received bytes that next() has not returned.
    std::size_t held_bytes() const { return partial_bytes_ + chunk_.size(); }

    // What a memory budget should count. It includes half of the room for the rest of a frame.
    std::size_t charged_bytes() const {
        return std::max(partial_bytes_, capacity_ / 2) + chunk_.size();
    }

    // Starts the next read, whose result the caller passes to append(). The rest of a large frame
    // goes straight to its place. A guess from recent frames reserves at most `spare_bytes`.
    void read_from(runtime::Connection& connection,
                   std::size_t spare_bytes,
                   runtime::Connection::ReadDone done);

private:
    static constexpr std::size_t length_bytes = 4;

    bool copy_start(std::span<std::uint8_t> into) const;
    std::optional<std::int64_t> announced() const;
    void collect(std::size_t total);
    void reserve(std::size_t capacity);
    Bytes take_from_chunk(std::size_t total);

    std::size_t frame_bytes_max_;
    std::size_t trusted_bytes_;
    std::size_t expected_bytes_ = 0;  // twice a recent frame: a producer sends many of one size
    std::shared_ptr<std::uint8_t[]> partial_;  // the start of a frame, with its length
    std::size_t partial_bytes_ = 0;
    std::size_t capacity_ = 0;        // partial_ has room for so many bytes
    Bytes chunk_;                     // the bytes after partial_
    std::size_t appended_bytes_ = 0;  // the size of chunk_ before frames were taken from it
};

}  // namespace glasslog::rpc
