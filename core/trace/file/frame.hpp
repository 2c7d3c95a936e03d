#pragma once

// The frames of a trace file, shared by writer and reader; writer.hpp describes the layout.

#include "core/base/bytes.hpp"
#include "core/trace/file/writer.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace glasslog::trace {

enum class FrameType : std::uint8_t { header = 1, block = 2, index = 3 };

// Type, length and checksum precede the body.
inline constexpr std::size_t frame_head_bytes = 1 + 4 + 4;

// The part of a block's body before its zstd frame.
inline constexpr std::size_t block_head_bytes = 8 + 8 + 4 + 4;

// One index entry, and the bytes after the last entry.
inline constexpr std::size_t index_entry_bytes = 8 + 8 + 8 + 4;
inline constexpr std::size_t index_tail_bytes = 8 + 8;

// The writer never writes larger bodies, and the reader rejects them.
inline constexpr std::size_t frame_body_bytes_max = 16 * 1024 * 1024;

// A longer trace (about 35 GB of events) has no index.
inline constexpr std::size_t index_entries_max = 500'000;

static_assert(4 + index_entries_max * index_entry_bytes + index_tail_bytes < frame_body_bytes_max);

// Compression can make a block larger if its content is not compressible.
inline constexpr std::size_t block_body_bytes_max =
    block_head_bytes + block_raw_bytes_max + block_raw_bytes_max / 64;

std::uint32_t frame_checksum(FrameType type, ByteView body);

std::vector<std::uint8_t> make_frame(FrameType type, ByteView body);

// Reads the start of a block's body; the caller has checked its size.
BlockPlace block_facts(ByteView body, std::uint64_t position);

// Appends the length as a u32, and then the text.
void append_string(std::vector<std::uint8_t>& out, const std::string& text);

}  // namespace glasslog::trace
