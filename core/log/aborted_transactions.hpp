#pragma once

// Each segment lists its aborted transactions in a `.txnindex`. A transaction belongs to the
// segment that has its marker. Source: KIP-98; docs/explanation/storage.md, "Aborted transactions".

#include "core/base/bytes.hpp"
#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/base/ids.hpp"

#include <span>
#include <vector>

namespace glasslog::log {

struct AbortedTransaction {
    ProducerId producer_id;
    Offset first_offset;        // where its first batch begins
    Offset last_offset;         // where its marker is
    Offset last_stable_offset;  // every transaction that begins below it has ended at the marker

    friend bool operator==(const AbortedTransaction&, const AbortedTransaction&) = default;
};

// The entries are in the order of their markers.
using AbortedTransactions = std::vector<AbortedTransaction>;

// An entry has 34 bytes: version i16 (0), and the four fields as i64. There is no checksum.
Bytes encode_transaction_index(std::span<const AbortedTransaction> entries);

// `base` is the base offset of the segment. Errors: an incomplete entry, another version, a
// negative number, a marker that is below `base`, below its own first offset, or not above the
// previous marker.
Expected<AbortedTransactions, DecodeError> decode_transaction_index(ByteView bytes, Offset base);

// Collects the aborted transactions that have records or their marker in [from, upto), for a Fetch.
struct AbortedSearch {
    Offset from;
    Offset upto;                   // lowered if there are too many, but stays above a marker
    std::size_t count_max = 1024;  // exceeded only by transactions that overlap each other
    AbortedTransactions found = {};

    // Call it for the segments in order. Returns false when later segments have nothing to add.
    bool add(std::span<const AbortedTransaction> entries);
};

}  // namespace glasslog::log
