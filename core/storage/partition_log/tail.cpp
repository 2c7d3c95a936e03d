#include "core/storage/partition_log/tail.hpp"

#include <algorithm>

namespace glasslog::storage {

void Tail::append(const AppendRequest& request, const LogConfig& config) {
    const std::size_t replaced = request.header.size();
    std::size_t at = 0;
    for (const log::BatchFacts& facts : request.facts) {
        const std::size_t kept =
            std::max<std::size_t>(facts.size_bytes, request.kept_bytes / request.facts.size());
        batches_.push_back(
            {.base = facts.base_offset,
             .last = facts.last_offset,
             .header = request.header,
             .bytes = request.batches.slice(at + replaced, facts.size_bytes - replaced),
             .kept_bytes = kept});
        kept_bytes_ += kept;
        budget_->used_bytes += kept;
        at += facts.size_bytes;
    }
    const auto is_too_long = [&] {
        return batches_.size() > config.tail_batch_count_max ||
               kept_bytes_ > config.tail_bytes_max || budget_->used_bytes > budget_->bytes_max;
    };
    for (; !batches_.empty() && is_too_long(); batches_.pop_front())
        release(batches_.front());
}

void Tail::drop_from(Offset end) {
    for (; !batches_.empty() && batches_.back().last >= end; batches_.pop_back())
        release(batches_.back());
}

void Tail::drop_below(Offset start) {
    for (; !batches_.empty() && batches_.front().base < start; batches_.pop_front())
        release(batches_.front());
}

void Tail::release(const Batch& batch) {
    budget_->used_bytes -= batch.kept_bytes;
    kept_bytes_ -= batch.kept_bytes;
}

std::optional<ReadResult> Tail::read(const ReadRequest& request) const {
    if (batches_.empty() || request.from < batches_.front().base) return std::nullopt;
    ReadResult result{.batches = {}, .first = no_offset, .next = request.from};
    const auto ends_before = [](const Batch& batch, Offset from) { return batch.last < from; };
    auto batch = std::lower_bound(batches_.begin(), batches_.end(), request.from, ends_before);
    for (; batch != batches_.end() && batch->last < request.upto; ++batch) {
        const bool is_first = result.batches.empty();
        const std::size_t size = batch->header.size() + batch->bytes.size();
        const bool fits = result.batches.size() + size <= request.max_bytes;
        if (!fits && !(is_first && request.min_one_batch)) break;
        if (is_first) result.first = batch->base;
        result.next = batch->last + 1;
        result.batches.append(batch->header);
        result.batches.append(batch->bytes);
    }
    return result;
}

}  // namespace glasslog::storage
