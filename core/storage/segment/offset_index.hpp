#pragma once

// OffsetIndex is a sparse map from offset to file position in one segment. The file `<base>.index`
// has entries of 8 bytes, relative offset i32 (offset - base), position i32, both increasing. Its
// checksum is in the seal of the log.

#include "core/base/bytes.hpp"
#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/base/ids.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

namespace glasslog::storage {

struct OffsetIndexEntry {
    std::int32_t relative_offset = 0;
    std::int32_t position = 0;

    friend auto operator<=>(const OffsetIndexEntry&, const OffsetIndexEntry&) = default;
};

inline constexpr std::size_t index_file_bytes_max = 256U << 20;
inline constexpr std::size_t offset_index_entry_bytes = 8;
static_assert(sizeof(OffsetIndexEntry) == offset_index_entry_bytes);

class OffsetIndex {
public:
    explicit OffsetIndex(Offset base) : base_(base) {}

    // `offset` is the last offset of the batch at `position`. Both must be greater than those of
    // the last entry.
    void append(Offset offset, std::uint64_t position);

    // Returns the position at which a scan for `offset` starts: that of the last entry at or before
    // `offset`, or 0.
    std::uint64_t lookup(Offset offset) const;

    // Returns the offset of the entry for the batch at `position`, if there is one.
    std::optional<Offset> last_offset_at(std::uint64_t position) const;

    std::span<const OffsetIndexEntry> entries() const { return entries_; }

    Offset base() const { return base_; }

    // Returns the entries from `first` on, in the format of the file.
    Bytes encode_from(std::size_t first) const;

private:
    Offset base_;
    std::vector<OffsetIndexEntry> entries_;
};

// Decodes the index of a segment with `log_bytes` bytes. Errors: the size is not a multiple of 8,
// entries do not increase, a position is outside the segment. With Padding::zeros, the file was
// preallocated, and zeros after the last entry are ignored.
enum class Padding : std::uint8_t { none, zeros };

struct SegmentExtent {
    Offset base;
    std::uint64_t log_bytes = 0;
};

Expected<OffsetIndex, DecodeError> decode_offset_index(ByteView bytes,
                                                       SegmentExtent segment,
                                                       Padding padding);

}  // namespace glasslog::storage
