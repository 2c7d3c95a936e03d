#include "core/replication/fetch/fetched_batches.hpp"

#include "core/protocol/batch/record_batch.hpp"

#include <algorithm>

namespace glasslog::replication {

namespace {

// Calls `visit` with the header of each batch, and the position in `records` at which it ends.
template <typename Visit>
void for_each_header(const Payload& records, Visit visit) {
    std::size_t part_begin = 0;
    std::size_t next = 0;
    for (const Bytes& part : records.parts()) {
        while (next + protocol::batch_header_size <= part_begin + part.size()) {
            CHECK(next >= part_begin, "a header is split");
            const protocol::BatchExtent batch =
                protocol::extent_of(part.view().subspan(next - part_begin));
            next += batch.size;
            visit(batch, next);
        }
        part_begin += part.size();
    }
}

}  // namespace

Payload batches_within(const Payload& records, std::size_t bytes_max) {
    std::size_t size = 0;
    for_each_header(records, [&](const protocol::BatchExtent&, std::size_t end) {
        if (end <= bytes_max) size = end;
    });
    Payload kept;
    for (const Bytes& part : records.parts())
        kept.append(part.slice(0, std::min(part.size(), size - kept.size())));
    return kept;
}

Offset next_fetch_offset(const Payload& records, Offset fetch_offset) {
    for_each_header(records, [&](const protocol::BatchExtent& batch, std::size_t) {
        fetch_offset = batch.next_offset;
    });
    return fetch_offset;
}

}  // namespace glasslog::replication
