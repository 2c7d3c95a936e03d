#pragma once

// RemoteScan is one read or one search by time in the segments of a Chain. It checks the CRC of
// every batch, and treats the indexes as untrusted. Destruction cancels it.

#include "core/log/aborted_transactions.hpp"
#include "core/protocol/batch/record_batch.hpp"
#include "core/replication/tiered/object_cache.hpp"
#include "core/replication/tiered/remote_log.hpp"
#include "core/storage/partition_log/partition_log.hpp"

#include <optional>
#include <vector>

namespace glasslog::replication {

struct RemoteQuery {
    storage::ReadRequest read;  // `upto` is at most local_start
    Offset local_start;
    std::optional<WallTime> timestamp = {};  // searches by time instead of reading
    // This is set for read_committed, to the aborted transactions whose markers are in the local
    // log.
    std::optional<log::AbortedTransactions> local_aborted = {};
};

struct RemoteResult {
    storage::ReadResult read;  // without batches, `next` can be above a gap in the offsets
    log::AbortedTransactions aborted;
    std::optional<storage::RecordPosition> found;  // the result of a search by time
};

class RemoteScan {
public:
    RemoteScan(ObjectCache& cache, ChainPtr chain, RemoteQuery query, TieringRule rule);

    // Called once; the chain has no hole from query.read.from to the local start. `done` runs in a
    // later task, and may destroy the scan.
    void start(runtime::IoDone<RemoteResult> done);

private:
    using Step = void (RemoteScan::*)(const Bytes&);

    const RemoteSpan& span() const { return chain_->spans[span_]; }

    void get(const RemoteSpan& span,
             storage::SegmentFile file,
             runtime::ByteRange range,
             Step then);
    void find_aborted();
    void add_aborted(const Bytes& index);
    void begin_span();
    void seek_time(const Bytes& index);
    void seek_offset(const Bytes& index);
    void read_block();
    void parse(const Bytes& block);
    bool visit(const protocol::BatchView& batch);
    void end_span();
    void finish();
    void fail(std::string_view why);

    ObjectCache& cache_;
    ChainPtr chain_;
    RemoteQuery query_;
    TieringRule rule_;
    runtime::IoDone<RemoteResult> done_;
    std::size_t span_ = 0;
    std::size_t aborted_span_ = 0;
    log::AbortedSearch aborted_;
    std::string object_;           // the key that was requested last
    Offset sought_;                // the scan of the segment begins at or before it
    Offset scanned_end_;           // where the previous batch ends
    std::uint64_t position_ = 0;   // in the segment, after `partial_`
    std::size_t block_bytes_ = 0;  // the segment is read in ranges of this size
    bool is_at_index_entry_ = false;
    Payload partial_;  // the start of a batch that continues in the next block
    std::size_t partial_bytes_needed_ = 0;
    std::vector<std::uint8_t> batches_;
    RemoteResult result_;
    runtime::Gate gate_;
};

}  // namespace glasslog::replication
