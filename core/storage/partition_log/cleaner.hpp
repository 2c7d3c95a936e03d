#pragma once

// PartitionLog::Cleaner compacts a log: it removes the records whose key has a later record. It
// runs a CompactionJob in slices, and swaps in each segment that the job has written. It is private
// to storage.
//
//          compact()           a segment is written            no read is left
//   idle ------------> working --------------------> draining ----------------> swapping
//    ^                  | |  ^                                                     |
//    +------------------+ v  | timer                                               |
//     over, cancelled    resting <-------------------------------------------------+
//     or failed
//
// Appends, syncs and rolls never wait for it. Reads from the disk wait during a swap. A truncation,
// a move and close cancel the pass, and wait for the end of its current slice or swap. Retention
// deletes nothing during a pass.
//
// compaction/compaction_job.hpp has the course of a pass, and the safety argument of compaction.

#include "core/runtime/gate.hpp"
#include "core/storage/compaction/compaction_job.hpp"
#include "core/storage/partition_log/partition_log.hpp"

#include <algorithm>
#include <array>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

namespace glasslog::storage {

class PartitionLog::Cleaner {
public:
    explicit Cleaner(State& log) : log_(log) {}

    std::optional<std::uint32_t> need(const CompactionRequest& request) const;
    void compact(const CompactionRequest& request, runtime::IoDone<void> done);
    void cancel();
    bool has_sealed_segment() const;

    // Called when the log was opened or truncated. The batches that replace the removed ones can
    // include the marker for which a pass waits.
    void set_clean_end(Offset end) {
        clean_end_ = end;
        blocked_.reset();
    }

    Offset clean_end() const { return clean_end_; }

    const log::Expiry& expiry() const { return expiry_; }

    // Nothing shows what the compaction of the records below `end` has removed, because an earlier
    // process or another replica has done it.
    void assume_expired_below(Offset end) { expiry_.end = std::max(expiry_.end, end); }

    // Called when the log has taken its segments from the files.
    void estimate_expiry();

    void limit_expiry(Offset log_end) { expiry_.end = std::min(expiry_.end, log_end); }

    bool keeps_expired(const CompactionRequest& request) const {
        return request.copied_from < std::max(clean_end_, expiry_.end);
    }

    bool is_uncleanable() const { return is_uncleanable_; }

    // Calls start(done) at once, or after the swap. No swap begins until `done` is called.
    // Otherwise a read could take a position from the old index, and apply it to the new file.
    // `swap` asserts it.
    template <typename T, typename Start>
    void read(runtime::IoDone<T> done, Start start) {
        if (stage_ == Stage::draining || stage_ == Stage::swapping || holds_reads_) {
            held_.emplace_back([this, done = std::move(done), start = std::move(start)]() mutable {
                read<T>(std::move(done), std::move(start));
            });
            return;
        }
        ++read_count_;
        start([this, done = std::move(done)](Expected<T, IoError> result) mutable {
            read_ended();
            done(std::move(result));
        });
    }

    // Removes the entries that the swap is about to remove, if a read would now wait for it.
    void omit_obsolete(log::AbortedTransactions& found) const;

    // Holds back new reads for a move, and calls `drained` when the others have ended.
    void hold_reads(UniqueFunction<void()> drained);
    void release_reads();

    bool is_running() const { return stage_ != Stage::idle; }

    bool is_swapping() const { return stage_ == Stage::swapping; }

    // True while other changes of the segment files must wait.
    bool is_busy() const { return is_swapping() || (stage_ != Stage::idle && is_cancelled_); }

private:
    struct Extent {
        Offset start;
        Offset readable_end;

        friend bool operator==(const Extent&, const Extent&) = default;
    };

    enum class Stage : std::uint8_t {
        idle,
        working,   // the runner has a slice, or removes `.cleaned` files
        resting,   // between two slices
        draining,  // the swap waits for reads
        swapping,
    };

    // These objects exist only during a pass.
    struct Pass {
        Pass(const runtime::Runtime& runtime, CompactionPlan plan)
            : job(std::move(plan)), runner(runtime.executor, runtime.disk) {}

        CompactionJob job;
        JobRunner runner;
        std::array<std::shared_ptr<runtime::File>, CompactionJob::slots.size()> files;
        Offset readable_end;        // when the pass began
        Offset expired_end{0};      // as far as expiry_ knows
        bool has_snapshot = false;  // at the end of the segments that are being swapped
        runtime::IoDone<void> done;
        runtime::Timer timer;
    };

    std::vector<SegmentSummary> durable_segments() const;
    Offset readable_end(const CompactionRequest& request) const;
    DirtyRange range_of(const CompactionRequest& request) const;
    bool is_due(const DirtyRange& range, const CompactionRequest& request) const;
    bool must_roll(const CompactionRequest& request) const;
    CompactionPlan plan_of(const CompactionRequest& request) const;
    void run_slice();
    void slice_ended(const Expected<void, IoError>& outcome);
    void rest();
    void read_ended();
    void swap();
    void swap_files();
    void replace_segments(const CleanedSegment& cleaned);
    void leave_stage(Stage next);
    void give_up(const std::string& reason);
    void discard(Expected<void, IoError> outcome);
    void finish(Expected<void, IoError> outcome);

    State& log_;
    Offset clean_end_{0};
    log::Expiry expiry_;
    std::optional<WallTime> horizon_;  // the latest delete horizon that the last pass has left
    std::optional<Extent> blocked_;    // the pass that an open transaction has stopped
    bool is_uncleanable_ = false;      // until the log is opened again
    Stage stage_ = Stage::idle;
    bool is_cancelled_ = false;
    std::unique_ptr<Pass> pass_;
    std::size_t read_count_ = 0;
    std::vector<UniqueFunction<void()>> held_;
    bool holds_reads_ = false;
    UniqueFunction<void()> drained_;
    runtime::Gate gate_;
};

}  // namespace glasslog::storage
