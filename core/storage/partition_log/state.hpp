#pragma once

// PartitionLog::State implements partition_log.hpp, together with its Flusher, Search, Cleaner and
// Mover. It is private to storage.
//
// A call changes the state in memory immediately. Disk operations are executed in the order of the
// calls. An append writes to the file immediately, except while files are created or deleted (a
// roll, retention); then it waits. During a truncation the content of the log is unknown, so all
// calls wait until it ends.
//
//          roll             its file is synced, then indexes,       retention
//   active ----> sealed -------------------------------------> flushed ------> renamed --> removed
//                           .txnindex, snapshot and directory
//
// Safety: after a crash at any moment, recovery (recovery/recovery.hpp) finds a log without a hole
// that has every record for which sync() has completed. These rules ensure it:
//
// 1. A sync covers the name of the file and all earlier segments (Flusher::start_sync, sync_step).
// 2. The recovery point passes only flushed segments and saved epochs (Flusher::flushed,
//    PartitionLog::recovery_point).
// 3. Where recovery could not notice a hole, a roll flushes the old segment before it creates the
//    new one (create_segment).
// 4. Retention removes the oldest segment first (rename_deleted), and a truncation the newest.
// 5. Files are replaced or removed only when no write or sync is under way (when_settled).
// 6. After a failed write or sync, nothing is acknowledged again (fail).
// 7. The seal claims only what is durable, and withdraws a claim before its files change
//    (Flusher::claim, rename_deleted, Cleaner::swap).

#include "core/storage/atomic_file.hpp"
#include "core/storage/integrity/seal_file.hpp"
#include "core/storage/names.hpp"
#include "core/storage/partition_log/cleaner.hpp"
#include "core/storage/partition_log/flusher.hpp"
#include "core/storage/partition_log/mover.hpp"
#include "core/storage/partition_log/remover.hpp"
#include "core/storage/partition_log/repairer.hpp"
#include "core/storage/partition_log/search.hpp"
#include "core/storage/partition_log/tail.hpp"
#include "core/trace/kinds/partition.hpp"

namespace glasslog::storage {

class PartitionLog::State {
public:
    using Action = UniqueFunction<void()>;
    using Written = std::vector<trace::kinds::BatchAppended>;  // empty without a trace

    State(const runtime::Runtime& runtime, std::string directory, LogConfig, StorageRules);

    // --- partition_log.cpp
    void open(OpenLog how, runtime::IoDone<Loaded> done);
    void append(const AppendRequest& request, runtime::IoDone<void> done);
    void sync(runtime::IoDone<Offset> done);
    void advance_log_start(Offset start);
    void fail(const IoError& error);
    void in_order(Action action);  // now, or after the file change in progress
    std::size_t segment_holding(Offset offset) const;
    std::size_t segment_after(Offset offset) const;
    Segment* find_segment(Offset base);
    std::vector<SegmentSummary> summaries() const;
    std::string path_of(Offset base, SegmentFile kind) const;

    // --- epochs.cpp, search.cpp
    void assign_epoch(LeaderEpoch epoch, Offset start);
    void save_epochs(Action then = [] {});
    log::AbortedSearch find_aborted(const ReadRequest& request) const;

    // --- change.cpp
    void roll(runtime::IoDone<void> done);
    void begin_segment(Offset base);
    void truncate_to(Offset end, runtime::IoDone<void> done);
    void restart_at(Offset start, std::optional<History> history, runtime::IoDone<void> done);
    void apply_retention(WallTime now, Offset high_watermark, runtime::IoDone<RetentionResult>);
    void close(runtime::IoDone<void> done);
    void check_settled();

    // --- damages.cpp, scrub.cpp
    bool is_incomplete() const;
    static IoError error_of(const Damage& damage);
    void note_damage(const Damage& damage);
    void repair(BatchSource source, runtime::IoDone<void> done);
    void abandon_damage(runtime::IoDone<void> done);

    bool checks_integrity() const { return rules_.integrity == IntegrityRule::checks; }

    // The records below it are in their files.
    Offset written_end() const { return unwritten_.empty() ? log_end_ : unwritten_.front(); }

    Offset local_start() const {
        return segments_.empty() || is_rebuilding_ ? log_start_
                                                   : std::max(log_start_, segments_.front().base);
    }

    Segment& active() { return segments_.back(); }

    // Calls `done` in a later task.
    template <typename T>
    void answer(runtime::IoDone<T> done, Expected<T, IoError> result) {
        auto call = [f = std::move(done), r = std::move(result)]() mutable { f(std::move(r)); };
        runtime_.executor.post(gate_.wrap(std::move(call)));
    }

    // Returns true, and passes the error to `done`, if the log has failed.
    template <typename T>
    bool refuse_failed(runtime::IoDone<T>& done) {
        if (failure_) answer<T>(std::move(done), Unexpected{*failure_});
        return failure_.has_value();
    }

    // Works like refuse_failed(), for a call that an incomplete log refuses, too.
    template <typename T>
    bool refuse_change(runtime::IoDone<T>& done) {
        if (failure_ || is_rebuilding_ || !is_incomplete()) return refuse_failed(done);
        answer<T>(std::move(done), Unexpected{error_of(*damage_)});
        return true;
    }

private:
    friend PartitionLog;
    friend Cleaner;
    friend Flusher;
    friend Mover;
    friend Repairer;
    friend Search;

    void adopt(RecoveredLog& recovered);
    void trace_recovery(const OpenLog& how, const RecoveryReport& report);
    bool must_roll(const AppendRequest& request) const;
    void roll_and_write(const AppendRequest& request, runtime::IoDone<void> done);
    void record(const AppendRequest& request);
    void write(Payload batches, Written what, runtime::IoDone<void> done);
    void resume_reads();
    Written written_of(const AppendRequest& request) const;
    void run_exclusive(Job job, UniqueFunction<void(Expected<void, IoError>)> then);
    void exclusive_over();

    void follow_epoch(const log::BatchFacts& facts);
    void begin_epoch(LeaderEpoch epoch, Offset start);
    void epochs_changed(Offset from);

    void create_segment(Offset base, std::shared_ptr<Flush> sealed);
    void create_files(Offset base, std::shared_ptr<Flush> sealed, std::vector<DiskOp> first);
    void begin_writing(Offset base, std::shared_ptr<Flush> sealed, bool is_flushed);
    void remove_epochs_from(Offset end, runtime::IoDone<void> done);
    void rebuild(RecoveryPlan plan, Job change, runtime::IoDone<void> done);
    void run_rebuild(RecoveryPlan plan, Job change, runtime::IoDone<void> done);
    void rebuilt(RecoveredLog& recovered, bool is_repair);
    void end_retention(const RetentionResult& result, runtime::IoDone<RetentionResult> done);
    void delete_oldest(std::size_t count);
    void rename_deleted(std::vector<Offset> bases);
    void close_now(runtime::IoDone<void> done);
    void when_settled(Action action);  // after all writes, flushes, syncs and checkpoints so far
    Duration draw_jitter();
    void seal_before_writing();
    void write_seal(SealFile::Durability durability, Action then);
    bool has_room_for(std::uint64_t bytes) const;
    void notify_damage();
    void select_damage(Offset from);
    void adopt_damage(const RecoveredLog& recovered);
    void recover_repaired(Job change, const Damage&, std::optional<Damage>, runtime::IoDone<void>);
    void remove_expired_asides();

    runtime::Runtime runtime_;
    std::string directory_;
    LogConfig config_;
    StorageRules rules_;
    PartitionName name_;  // for the trace
    Offset log_start_;
    Offset log_end_;  // also counts appends that are not written yet
    Offset copied_end_{0};
    Offset synced_end_;
    Offset recovery_point_;
    Offset flushed_end_;
    Offset saved_recovery_point_{0};      // the highest that the checkpoint file can contain
    Offset saved_recovery_point_min_{0};  // the lowest, now or after the next checkpoint
    Offset unsaved_epochs_{INT64_MAX};    // leader-epoch-checkpoint is durable for records below it
    log::EpochCache epochs_;
    log::ProducerState producers_;
    std::optional<IoError> failure_;
    UniqueFunction<void(IoError)> report_failure_;
    Cleaner cleaner_{*this};
    std::deque<Segment> segments_;
    std::unique_ptr<SegmentIndexes> active_;
    std::shared_ptr<runtime::File> active_file_;  // still the previous segment's during a roll
    bool is_named_ = true;                        // the names of the files are durable
    bool is_open_ = false;
    bool is_closed_ = false;
    bool is_exclusive_ = false;
    bool is_rebuilding_ = false;
    std::deque<Action> pipeline_;  // calls that wait for a change of the files
    std::deque<Action> deferred_;  // calls that wait for a truncation
    Tail tail_{config_.tail_budget};
    Flusher flusher_{*this};
    Search search_{*this};
    Duration jitter_;
    Offset snapshot_end_;
    std::size_t waiting_bytes_ = 0;
    std::uint64_t writes_in_flight_ = 0;  // appends to active_file_
    Action on_written_;                   // runs when the last of them has completed
    std::deque<Offset> unwritten_;        // the log end before each append that is in no file yet
    std::vector<Action> waiting_reads_;   // they want one of these appends, which the tail lacks
    std::vector<Action> on_settled_;
    JobRunner runner_;
    log::EpochCache stored_epochs_;  // see epochs.cpp
    AtomicFile epoch_file_;
    std::uint32_t epoch_writes_ = 0;
    std::uint64_t epoch_changes_ = 0;
    std::uint64_t saved_epoch_changes_ = 0;  // how many of them are durable
    Offset last_epoch_change_{0};            // the first offset that the last of them affects
    bool has_postponed_epochs_ = false;      // recovery has left the file behind
    Remover remover_{runtime_, directory_};
    std::uint64_t rewrite_count_ = 0;  // completed truncations and swaps of compaction
    std::unique_ptr<Mover> mover_;     // during a move

    OpenLog opened_as_;
    SealFile seal_{runtime_, directory_};
    std::map<Offset, Damage> damages_;  // by segment
    std::optional<Damage> damage_;      // the one to repair next
    std::uint64_t damage_count_ = 0;
    Offset damaged_segment_end_;  // see RecoveredLog
    std::string repaired_path_;   // recovery need not report this file again
    Offset committed_end_{0};
    bool has_asides_ = false;
    UniqueFunction<void()> on_damage_;
    std::unique_ptr<Repairer> repairer_;  // during a repair
    runtime::Gate gate_;
};

}  // namespace glasslog::storage
