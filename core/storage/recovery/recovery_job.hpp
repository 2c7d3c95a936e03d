#pragma once

// RecoveryJob is the state machine of recover_log(), and is private to storage. recovery.hpp has
// its states and its safety argument. recovery.cpp has the phases in the order in which they run,
// recovery_segment.cpp the scan of one segment.

#include "core/storage/names.hpp"
#include "core/storage/recovery/recovery.hpp"
#include "core/storage/segment/batch_scan.hpp"

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace glasslog::storage {

// The slot of a file that is open during one phase only.
inline constexpr FileSlot scratch_slot{1};

class RecoveryJob {
public:
    RecoveryJob(RecoveryPlan plan, std::shared_ptr<RecoveredLog> result);

    Step step(Completion completion);

private:
    // Each phase begins with the completion of the operations that the previous one requested.
    enum class Phase : std::uint8_t {
        list,
        sort,
        epochs,
        aborted,
        snapshot,
        sealed,
        sealed_last_entries,
        sealed_first_header,
        sealed_doubtful,
        sealed_finished,
        tail_offset_index,
        tail_time_index,
        tail_open,
        tail_first_header,
        scan_open,
        scan_reloaded,
        scanning,
        scanned,
        finish,
        done,
    };

    // Says how a segment is scanned.
    enum class Pass : std::uint8_t {
        recover,  // completely, with checksums; truncated at the first invalid batch
        rebuild,  // completely, for its index or producer state; below the recovery point
        tail,     // after the last index entry, when the shutdown was clean
    };

    // One segment in the listing of the directory.
    struct Found {
        Offset base;
        std::uint64_t log_bytes = 0;
        std::optional<std::uint64_t> offset_index_bytes{};
        std::optional<std::uint64_t> time_index_bytes{};
        bool has_txn_index = false;
        log::AbortedTransactions aborted{};  // the content of its .txnindex
    };

    // --- recovery.cpp
    Step run_phase(Completion& completion);
    Step go(Phase phase);
    Step ask(DiskOp operation, Phase then);
    Step read_file(const std::string& name, Phase then);
    Step fail(std::string detail);
    Step sort_entries(const Completion& completion);
    Step load_epochs();
    Step load_aborted();
    Step next_snapshot();
    Step load_snapshot();
    bool may_lack_markers() const;
    Step make_plan();
    void mark_restart(Offset start);
    void forget_everything();
    void write_history(const History& history);
    void begin_empty(Offset base);
    Step next_segment();
    Step finish_log();
    Step finish_or_repeat();
    void write_epochs_if_changed();
    void remove_snapshots();
    void enqueue(std::vector<DiskOp> operations);

    // --- recovery_segment.cpp
    Step open_sealed();
    Step check_last_entries(const Completion& completion);
    Step check_first_header(const Completion& completion);
    Step sealed_checked(bool fits);
    Step sealed_finished(const Completion& completion);
    bool is_doubtful(const Found& found) const;
    Step begin_pass(Pass pass);
    Step tail_indexes();
    Step tail_opened(const Completion& completion);
    Step scan_opened(const Completion& completion);
    Step scan_on();
    std::optional<std::string> accept(const ScannedBatch& batch);
    Step scan_broke(const BrokenBatch& broken);
    bool has_hole() const;
    Step scan_ended();
    void drop_segments_from(std::size_t index);
    void write_indexes();
    void write_aborted();
    void write_missing_snapshot(Offset next_base);
    Step pass_finished();
    Step recover_last_segment(const std::string& why);

    std::string path(const std::string& name) const;
    std::string segment_path(Offset base, SegmentFile kind) const;

    bool is_last() const { return current_ + 1 == found_.size(); }

    RecoveryPlan plan_;
    std::shared_ptr<RecoveredLog> result_;
    Phase phase_ = Phase::list;
    std::deque<DiskOp> queue_;  // runs before the next phase
    Job reading_;               // reads a whole small file, or completes interrupted swaps
    std::shared_ptr<std::vector<std::uint8_t>> content_;
    bool is_missing_ = false;

    std::vector<Found> found_;  // by base offset
    std::set<Offset> snapshots_;
    bool has_epochs_ = false;
    bool must_write_epochs_ = false;
    bool is_restart_marked_ = false;
    std::optional<Offset> candidate_;  // snapshot being read
    bool has_damaged_file_ = false;    // a snapshot, a .txnindex or the epoch checkpoint
    Offset producers_end_{0};          // where the snapshot in use ends; later batches are replayed
    std::size_t first_recovered_ = 0;  // index into found_: segments from here on are recovered
    std::size_t first_replayed_ = 0;   // index into found_: batches from here on are read
    std::size_t current_ = 0;          // index into found_: the segment that is being scanned

    Pass pass_ = Pass::recover;
    std::optional<BatchScanner> scanner_;
    std::unique_ptr<SegmentIndexes> indexes_;
    Segment segment_;
};

}  // namespace glasslog::storage
