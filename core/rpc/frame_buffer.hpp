#pragma once

// Splits a byte stream into frames, each with an int32 length before it. Uses at most twice as much
// memory as bytes were received of this frame or the previous one, even if its length is larger.

#include "core/base/bytes.hpp"

#include <cstdint>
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
    // size is copied only once.
    explicit FrameBuffer(std::size_t frame_bytes_max, std::size_t trusted_bytes = 0)
        : frame_bytes_max_(frame_bytes_max), trusted_bytes_(trusted_bytes) {}

    void set_limit(std::size_t frame_bytes_max) { frame_bytes_max_ = frame_bytes_max; }

    // Adds the next bytes of the stream. A large frame inside one chunk is not copied.
    void append(Bytes chunk);

    // The next complete frame without its length. After BadFrameLength always returns
    // BadFrameLength.
    Next next();

    // The start of the next frame, as soon as it has arrived. It is not validated.
    std::optional<Start> peek() const;

    // Received bytes that next() has not returned.
    std::size_t held_bytes() const { return partial_.size() + chunk_.size(); }

    // The size of the next read: `usual`, or more if this frame or the previous one is large.
    std::size_t wanted_bytes(std::size_t usual) const;

private:
    static constexpr std::size_t length_bytes = 4;

    bool copy_start(std::span<std::uint8_t> into) const;
    std::optional<std::int64_t> announced() const;
    void collect(std::size_t total);
    Bytes take_from_chunk(std::size_t total);

    std::size_t frame_bytes_max_;
    std::size_t trusted_bytes_;
    std::size_t expected_bytes_ = 0;  // twice the previous frame: a producer sends many of one size
    std::vector<std::uint8_t> partial_;  // the start of a frame, with its length
    Bytes chunk_;                        // the bytes after partial_
};

}  // namespace glasslog::rpc
