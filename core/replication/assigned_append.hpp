#pragma once

// A leader gives each batch its offsets, which changes the header but not the records.

#include "core/protocol/batch/record_batch.hpp"
#include "core/rpc/frame_buffer.hpp"
#include "core/storage/partition_log/partition_log.hpp"

namespace glasslog::replication {

// Returns the request that appends `batch`; the caller adds `facts`. A large batch that nearly
// fills its Produce request, of `frame_bytes`, shares that memory. Others are copied, because the
// tail cache would keep the whole request in memory.
inline storage::AppendRequest assigned_append(const Bytes& batch,
                                              const protocol::BatchAssignment& assignment,
                                              std::size_t frame_bytes) {
    // A request that fits into one read can sit in a buffer of twice its size.
    const bool has_own_buffer = frame_bytes != 0 && batch.size() > rpc::read_bytes_usual;
    const protocol::BatchView view = *protocol::BatchView::read(batch.view());
    if (!has_own_buffer || batch.size() < frame_bytes / 8 * 7)
        return {.batches = protocol::assigned_copy(view, assignment)};
    return {.batches = batch,
            .kept_bytes = frame_bytes,
            .header = protocol::assigned_header(view, assignment)};
}

}  // namespace glasslog::replication
