#pragma once

// The CRC of a batch leaves out its base offset and its leader epoch. BatchCheck verifies these two
// for the batches of one segment, in their order:
//
// - A batch begins where the previous one ends. Where compaction has left a gap, the offset index
//   has an entry for the batch after it.
// - Its epoch is the one that the log has recorded for its offsets.

#include "core/log/epoch_cache.hpp"
#include "core/protocol/batch/record_batch.hpp"
#include "core/storage/segment/offset_index.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace glasslog::storage {

// What is known about the batches of a segment from other files, which have checksums.
struct Witnesses {
    const log::EpochCache* epochs = nullptr;  // batches before its first entry are not checked
    const OffsetIndex* index = nullptr;
    bool allows_any_gap = false;  // the segment is compacted, and its index is not available
};

class BatchCheck {
public:
    // `next` is the base offset of the segment or the end of the previous batch. It is no_offset
    // if the first batch is that of an index entry.
    explicit BatchCheck(Offset next) : next_(next) {}

    // Returns what is wrong with the batch at `position` of its file, or advances next(). The
    // caller checks the CRC.
    std::optional<std::string> accept(const protocol::BatchView& batch,
                                      std::uint64_t position,
                                      const Witnesses& witnesses);

    Offset next() const { return next_; }

private:
    Offset next_;
};

}  // namespace glasslog::storage
