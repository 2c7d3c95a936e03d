#pragma once

// TimeIndex is a sparse map from the largest timestamp so far to the offset of its batch. The file
// `<base>.timeindex` has entries of 12 bytes, timestamp i64, relative offset i32, both not
// decreasing. (t, o) means: every record before the batch that ends at o has a timestamp <= t.

#include "core/base/bytes.hpp"
#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "core/storage/segment/offset_index.hpp"

#include <optional>
#include <span>
#include <vector>

namespace glasslog::storage {

struct TimestampOffset {
    WallTime timestamp;
    Offset offset = no_offset;

    friend auto operator<=>(const TimestampOffset&, const TimestampOffset&) = default;
};

inline constexpr std::size_t time_index_entry_bytes = 12;

class TimeIndex {
public:
    explicit TimeIndex(Offset base) : base_(base) {}

    // Appends the entry if its timestamp is greater than that of the last entry.
    void maybe_append(TimestampOffset entry);

    // Returns the last entry whose timestamp is <= `timestamp`, or (-1, base) if there is no such
    // entry.
    TimestampOffset lookup(WallTime timestamp) const;

    std::span<const TimestampOffset> entries() const { return entries_; }

    Offset base() const { return base_; }

    Bytes encode_from(std::size_t first) const;

private:
    Offset base_;
    std::vector<TimestampOffset> entries_;
};

// Errors: the size is not a multiple of 12, entries decrease.
Expected<TimeIndex, DecodeError> decode_time_index(ByteView bytes, Offset base, Padding padding);

}  // namespace glasslog::storage
