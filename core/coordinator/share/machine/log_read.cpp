#include "core/coordinator/share/machine/log_read.hpp"

#include "core/config/values.hpp"
#include "core/protocol/batch/record_batch.hpp"
#include "core/protocol/messages/partitions/special_timestamps.hpp"

namespace glasslog::coordinator::share {
namespace {

bool is_aborted(const protocol::BatchView& batch, const log::AbortedTransactions& aborted) {
    return batch.is_transactional() && std::ranges::any_of(aborted, [&](const auto& one) {
               return one.producer_id == batch.producer_id() &&
                      one.first_offset <= batch.last_offset() &&
                      batch.base_offset() <= one.last_offset;
           });
}

// Returns nullopt if the header is damaged. Members check the CRC of the batches that they receive.
// A hidden batch is checked here, because one flipped bit could make records look like a marker.
// The test `EndsBeforeADamagedBatch` checks it.
std::optional<LogBatch> log_batch_of(const protocol::BatchView& batch,
                                     const log::AbortedTransactions& aborted,
                                     Offset last_committed) {
    const Offset base = batch.base_offset();
    if (base < Offset(0) || base > last_committed || batch.last_offset_delta() < 0 ||
        batch.last_offset_delta() > last_committed - base)
        return std::nullopt;
    const bool is_hidden =
        batch.is_control() || batch.record_count() == 0 || is_aborted(batch, aborted);
    if (is_hidden && !batch.is_crc_right()) return std::nullopt;
    return LogBatch{{base, batch.last_offset()}, is_hidden};
}

// The CRC does not cover the base offset. If two batches overlap and the first one follows a gap,
// its base offset may be damaged. The gap, where its records belong, would then be taken for
// compaction and archived. The test `DoesNotTakeAJumpOfTheBaseOffsetForCompaction` checks it.
void drop_last_after_gap(LogRead& read, Offset from) {
    const std::size_t count = read.batches.size();
    const Offset expected = count > 1 ? read.batches[count - 2].range.last + 1 : from;
    if (read.batches.back().range.first <= expected) return;
    read.batches.pop_back();
    read.contents.pop_back();
}

}  // namespace

std::int64_t start_timestamp(std::string_view reset, WallTime now) {
    if (const auto ms = config::parse_reset_duration(reset))
        return std::max<std::int64_t>(now.milliseconds() - *ms, 0);
    return reset == "latest" ? protocol::latest_timestamp : protocol::earliest_timestamp;
}

std::optional<Offset> chosen_start(const StartSearch& search) {
    const Offset start = search.found == no_offset ? search.readable_end : search.found;
    if (search.error != protocol::WireError::none || start == no_offset) return std::nullopt;
    return start;
}

Payload LogRead::records_of(std::span<const Acquired> acquired) const {
    Payload records;
    auto next = acquired.begin();
    for (std::size_t i = 0; i < batches.size(); ++i) {
        while (next != acquired.end() && next->range.last < batches[i].range.first)
            ++next;
        if (next != acquired.end() && next->range.first <= batches[i].range.last)
            records.append(contents[i]);
    }
    return records;
}

LogRead split_read(const Payload& records,
                   const log::AbortedTransactions& aborted,
                   const OffsetRange& wanted) {
    LogRead read;
    const Bytes all = records.flatten();
    for (std::size_t at = 0; at < all.size();) {
        const auto view = protocol::BatchView::read(all.view().subspan(at));
        const auto batch = view ? log_batch_of(*view, aborted, wanted.last) : std::nullopt;
        if (!batch) return read;
        if (!read.batches.empty() && batch->range.first <= read.batches.back().range.last) {
            drop_last_after_gap(read, wanted.first);
            return read;
        }
        if (batch->range.last < wanted.first) return read;
        read.batches.push_back(*batch);
        read.contents.push_back(all.slice(at, view->size()));
        at += view->size();
    }
    return read;
}

}  // namespace glasslog::coordinator::share
