#include "core/replication/fetch/fetched_batches.hpp"

#include "core/protocol/batch/record_batch.hpp"

namespace glasslog::replication {

Payload batches_within(const Payload& records, std::size_t bytes_max) {
    Payload kept;
    for (const Bytes& part : records.parts()) {
        std::size_t end = 0;
        while (const auto batch = protocol::BatchView::read(part.view().subspan(end))) {
            if (kept.size() + end + batch->size() > bytes_max) break;
            end += batch->size();
        }
        kept.append(part.slice(0, end));
        if (end < part.size()) break;
    }
    return kept;
}

Offset next_fetch_offset(const Payload& records, Offset fetch_offset) {
    if (records.empty()) return fetch_offset;
    ByteView rest = records.parts().back().view();
    while (const auto batch = protocol::BatchView::read(rest)) {
        fetch_offset = batch->next_offset();
        rest = rest.subspan(batch->size());
    }
    return fetch_offset;
}

}  // namespace glasslog::replication
