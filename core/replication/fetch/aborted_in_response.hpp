#pragma once

// This selects the aborted transactions that a Fetch response lists.

#include "core/log/aborted_transactions.hpp"
#include "core/protocol/batch/record_batch.hpp"

#include <algorithm>
#include <vector>

namespace glasslog::replication {

// Removes those that begin after the batches, and those whose marker compaction has removed since
// they were looked up: without the marker, a consumer would also skip the producer's later,
// committed batches. `batches` must be whole and in order.
inline void keep_those_of(ByteView batches, log::AbortedTransactions& aborted) {
    std::vector<Offset> ends;
    while (const auto batch = protocol::BatchView::read(batches)) {
        ends.push_back(batch->last_offset());
        batches = batches.subspan(batch->size());
    }
    std::erase_if(aborted, [&ends](const log::AbortedTransaction& one) {
        if (ends.empty() || one.first_offset > ends.back()) return true;
        return one.last_offset <= ends.back() && !std::ranges::binary_search(ends, one.last_offset);
    });
}

}  // namespace glasslog::replication
