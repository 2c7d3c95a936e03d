#pragma once

// What a share group takes from the log of a partition: its first start offset, and the batches of
// a read. Source: KIP-932.

#include "core/base/payload.hpp"
#include "core/coordinator/share/machine/share_partition.hpp"
#include "core/log/aborted_transactions.hpp"

namespace glasslog::coordinator::share {

// Returns the timestamp of the ListOffsets request that finds the start of a new group. `reset` is
// the group's share.auto.offset.reset.
std::int64_t start_timestamp(std::string_view reset, WallTime now);

// The result of that request, and the end of the log for the isolation level of the group.
struct StartSearch {
    protocol::WireError error = protocol::WireError::none;
    Offset found = no_offset;
    Offset readable_end = no_offset;
};

// Returns the offset that was found, or the end of the log if no record is late enough. Returns
// nullopt if the search has failed.
std::optional<Offset> chosen_start(const StartSearch& search);

// The batches of a read in ascending order, and the bytes of each.
struct LogRead {
    std::vector<LogBatch> batches;
    std::vector<Bytes> contents;

    // Returns the whole batches that contain one of these records.
    Payload records_of(std::span<const Acquired> acquired) const;
};

// Splits a read into batches. `wanted` reaches from the offset of the read to the last committed
// one. The result ends before the first damaged batch, so it can be empty. If that batch were
// skipped, its records would look like compacted ones, and be archived without a delivery.
LogRead split_read(const Payload& records,
                   const log::AbortedTransactions& aborted,
                   const OffsetRange& wanted);

}  // namespace glasslog::coordinator::share
