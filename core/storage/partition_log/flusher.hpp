#pragma once

// PartitionLog::Flusher makes a log durable. It flushes sealed segments, one at a time and in
// order, and syncs the active one on request. It is private to storage.

#include "core/storage/integrity/seal.hpp"
#include "core/storage/job.hpp"
#include "core/storage/partition_log/partition_log.hpp"
#include "core/storage/segment/segment.hpp"

#include <deque>
#include <memory>
#include <optional>
#include <vector>

namespace glasslog::storage {

inline constexpr FileSlot index_slot{1};
inline constexpr FileSlot sealed_slot{2};

// A sealed segment that is not durable yet.
struct Flush {
    Offset base;
    Offset end;
    bool ends_with_gap = false;  // the next segment begins at a much higher offset
    std::shared_ptr<runtime::File> file;
    SegmentIndexes::Unwritten indexes;
    Bytes aborted;   // the content of its .txnindex; empty: it has no such file
    Bytes snapshot;  // the producers at `end`; empty if the file exists already
    SegmentClaim claim;
};

class PartitionLog::Flusher {
public:
    explicit Flusher(State& log);

    // `done` is called when the records below `upto` are durable.
    void sync(Offset upto, runtime::IoDone<Offset> done);
    void refuse_syncs(const IoError& error);

    // The file of a new segment exists. Later syncs wait for the flush of the old one, which the
    // caller either passes to queue(), or has executed and reports by flushed().
    void expect_flush() { ++flushes_issued_; }

    void queue(Flush flush);
    // Called when the files of a segment are durable. `then` also runs after a failure.
    void claim(const SegmentClaim& segment, UniqueFunction<void()> then);
    void flushed(Offset base, Offset end);
    void durable_to(Offset end);

    // Moves the bytes out of `flush`. The runner must have its file in sealed_slot.
    std::vector<DiskOp> operations_of(Flush& flush) const;

    std::size_t queued_count() const { return flushes_.size(); }

    bool is_busy() const;

private:
    struct SyncRequest {
        Offset upto;
        std::uint64_t flush_number = 0;  // flushes that must have finished, too
        std::vector<runtime::IoDone<Offset>> done;
        bool is_file_synced = false;
        bool is_claimed = false;
    };

    void flush_next();
    void start_sync();
    void sync_active_file();
    void sync_step();
    void finish_sync();

    State& log_;
    std::deque<Flush> flushes_;
    std::uint64_t flushes_issued_ = 0;
    std::uint64_t flushes_done_ = 0;
    bool is_flushing_ = false;
    JobRunner runner_;
    std::optional<SyncRequest> syncing_;
    std::optional<SyncRequest> next_sync_;
};

}  // namespace glasslog::storage
