#pragma once

// These mistakes can be planted in log compaction, to show that the tests find them.

#include <cstdint>

namespace glasslog::storage {

// The first value is the correct behaviour.
enum class CompactionRule : std::uint8_t {
    correct,
    tombstone_dropped_early,  // in the first pass: a reader that has the old value keeps it
    marker_dropped_early,     // although records of its transaction remain
    aborted_records_count,    // an aborted record replaces the committed value of its key
    beyond_high_watermark,    // a record that can still be truncated replaces a committed one
    producer_batch_dropped,   // a replica that copies the log lacks the producer's sequence
    swap_without_sync,        // the new segment replaces the old ones before it is durable
};

}  // namespace glasslog::storage
