#include "core/base/check.hpp"
#include "core/runtime/rare_paths.hpp"
#include "core/storage/partition_log/state.hpp"
#include "core/storage/recovery/kept_epochs.hpp"
#include "core/trace/kinds/tiered.hpp"
#include "core/trace/log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::storage {

namespace kinds = trace::kinds;

namespace {

// At most this many sealed segments wait for their sync, because their indexes and producer
// snapshots are in memory.
constexpr std::size_t flush_count_max = 64;

}  // namespace

// The jitter is below segment.ms, as in Kafka. With a longer jitter, every append would begin a
// segment.
Duration PartitionLog::State::draw_jitter() {
    const Duration longest = std::min(config_.segment_jitter, config_.segment_time);
    if (longest < Duration::milliseconds(1)) return {};
    const auto span = static_cast<std::uint64_t>(longest.milliseconds());
    const std::uint64_t draw = runtime_.random.draw("segment.jitter", directory_);
    return Duration::milliseconds(static_cast<std::int64_t>(draw % span));
}

void PartitionLog::State::roll(runtime::IoDone<void> done) {
    CHECK(is_open_ && !is_closed_);
    if (refuse_change(done)) return;
    if (is_rebuilding_) {
        deferred_.emplace_back([this, done = std::move(done)]() mutable { roll(std::move(done)); });
        return;
    }
    if (active().size_bytes > 0) begin_segment(log_end_);
    in_order([this, done = std::move(done)]() mutable {
        if (!refuse_failed(done)) answer<void>(std::move(done), {});
    });
}

// Seals the active segment and begins a new one at `base`: in memory now, on disk in order.
void PartitionLog::State::begin_segment(Offset base) {
    Segment& old = active();
    active_->seal();
    old.largest = active_->largest();
    auto sealed = std::make_shared<Flush>();
    sealed->base = old.base;
    sealed->end = base;
    sealed->ends_with_gap = base > old.end;
    sealed->indexes = active_->take_unwritten();
    sealed->aborted = log::encode_transaction_index(old.aborted);
    if (base > snapshot_end_) {
        sealed->snapshot = log::encode_snapshot(producers_);
        snapshot_end_ = base;
    }
    sealed->claim = claim_for(old, *active_);
    sealed->claim.is_compacted |= sealed->ends_with_gap;
    sealed->claim.has_snapshot = base == old.end && base > old.base;
    // The index stays in memory until its files are written; afterwards it is a cached index.
    old.index = std::make_shared<const SegmentIndexSnapshot>(
        SegmentIndexSnapshot{active_->offsets(), active_->times()});

    active_ = std::make_unique<SegmentIndexes>(base, config_.indexes);
    segments_.push_back(Segment{.base = base, .end = base});
    segments_.back().largest = {WallTime(), base};
    segments_.back().modified_at = segments_.back().created_at = runtime_.clock.wall();
    jitter_ = draw_jitter();
    trace::emit(runtime_.trace,
                kinds::SegmentRolled{.topic = name_.topic, .partition = name_.index, .base = base});
    in_order([this, base, sealed] { create_segment(base, sealed); });
}

// After a crash, the new segment may exist although its predecessor has lost its tail. Usually
// recovery scans both and finds the hole, so the old segment can be flushed in the background. In
// three cases it would not, and the flush must come first:
// - The saved recovery point can be in the new segment. If the checkpoint says 100, the log is
//   truncated to 40 and rolls at 50, recovery would not scan the segment that ends at 50.
// - The new segment begins after a legitimate gap in the offsets, which recovery accepts.
// - The old segment is the first of a new log, whose loss would look like retention.
// `Flusher::queue` asserts the last two cases, and the property `log-intact` checks the first.
void PartitionLog::State::create_segment(Offset base, std::shared_ptr<Flush> sealed) {
    if (failure_) return;
    sealed->file = active_file_;
    const bool must_wait = std::max(saved_recovery_point_, recovery_point_) >= base ||
                           sealed->ends_with_gap || !is_named_ ||
                           flusher_.queued_count() >= flush_count_max ||
                           is_forced(runtime_, runtime::RarePath::flush_before_roll);
    if (!must_wait) return create_files(base, std::move(sealed), {});
    is_exclusive_ = true;
    save_epochs();
    when_settled([this, base, sealed] {
        if (failure_) return exclusive_over();
        runner_.lend(sealed_slot, sealed->file);
        create_files(base, sealed, flusher_.operations_of(*sealed));
    });
}

// `first` has the operations that make the old segment durable, if that is necessary.
void PartitionLog::State::create_files(Offset base,
                                       std::shared_ptr<Flush> sealed,
                                       std::vector<DiskOp> first) {
    const bool is_flushed = !first.empty();
    std::vector<DiskOp> operations = std::move(first);
    for (const SegmentFile kind :
         {SegmentFile::offset_index, SegmentFile::time_index, SegmentFile::log}) {
        operations.emplace_back(OpenFile{kind == SegmentFile::log ? active_slot : index_slot,
                                         path_of(base, kind),
                                         runtime::OpenMode::create_or_append,
                                         IfMissing::fail});
    }
    if (is_flushed) operations.emplace_back(SyncDirectory{directory_});
    is_exclusive_ = true;
    runner_.run(run_in_order(std::move(operations)),
                [this, base, sealed, is_flushed](const Expected<void, IoError>& outcome) {
                    if (!outcome) {
                        fail(outcome.error());
                        return exclusive_over();
                    }
                    active_file_ = runner_.keep(active_slot);
                    if (is_flushed) is_named_ = true;
                    // From here on, a sync covers only the new file, so it must wait for the flush
                    // of the old.
                    flusher_.expect_flush();
                    auto begin = [this, base, sealed, is_flushed] {
                        begin_writing(base, sealed, is_flushed);
                    };
                    // The appends to the old segment complete first. The completion of a later one
                    // would report their records as written, too. The leader could then acknowledge
                    // a batch that a crash of the process loses. `begin_writing` asserts it.
                    if (writes_in_flight_ == 0) return begin();
                    on_written_ = std::move(begin);
                });
}

void PartitionLog::State::begin_writing(Offset base,
                                        std::shared_ptr<Flush> sealed,
                                        bool is_flushed) {
    CHECK(writes_in_flight_ == 0, "an append would overtake one to the old segment");
    if (Segment* segment = find_segment(base)) segment->file = active_file_;
    if (!is_flushed) {
        flusher_.queue(std::move(*sealed));
        return exclusive_over();
    }
    flusher_.claim(sealed->claim, [this, sealed] {
        if (!failure_) flusher_.flushed(sealed->base, sealed->end);
        exclusive_over();
    });
}

// Files are cut, renamed or closed only when nothing else works on them. Suppose that the log is
// truncated to 40 while the segment that ends at 50 is being flushed. The flush would end later,
// and move the recovery point over new records that nobody has synced. The caller has set
// is_exclusive_, so no new write or sync begins. `run_rebuild`, `rename_deleted` and `close_now`
// assert it.
void PartitionLog::State::when_settled(Action action) {
    on_settled_.push_back(std::move(action));
    check_settled();
}

void PartitionLog::State::check_settled() {
    if (on_settled_.empty() || cleaner_.is_busy()) return;
    const bool is_busy =
        writes_in_flight_ > 0 || flusher_.is_busy() || epoch_writes_ > 0 || seal_.is_busy();
    if (is_busy && !failure_) return;
    // The actions run in a later task, because this may be called from inside a job's last
    // callback.
    runtime_.executor.post(gate_.wrap([actions = std::exchange(on_settled_, {})]() mutable {
        for (Action& action : actions)
            action();
    }));
}

void PartitionLog::State::truncate_to(Offset end, runtime::IoDone<void> done) {
    CHECK(is_open_ && !is_closed_);
    CHECK(end >= Offset(0));
    if (refuse_change(done)) return;
    if (is_rebuilding_) {
        deferred_.emplace_back(
            [this, end, done = std::move(done)]() mutable { truncate_to(end, std::move(done)); });
        log_end_ = std::min(log_end_, end);
        log_start_ = std::min(log_start_, end);
        return;
    }
    if (end >= log_end_) return remove_epochs_from(end, std::move(done));
    // A tiered log has no producer state for `end`, and must get its history from the store again.
    if (end < segments_.front().base)
        return restart_at(std::min(end, log_start_), {}, std::move(done));
    RecoveryPlan plan;
    plan.cut_at = end;
    plan.sets_aside = end < committed_end_;
    plan.open.log_start = std::min(log_start_, end);
    rebuild(std::move(plan), {}, std::move(done));
    log_end_ = end;
    log_start_ = std::min(log_start_, end);
    // Reads try the tail first, and would find the removed batches in place of their successors.
    tail_.drop_from(end);
}

// An epoch without records begins at the log end. The leader may not have it: then a follower that
// keeps it never finds the offset at which the logs diverge.
void PartitionLog::State::remove_epochs_from(Offset end, runtime::IoDone<void> done) {
    epochs_.truncate_from_end(end);
    if (stored_epochs_.truncate_from_end(end)) epochs_changed(end);
    answer<void>(std::move(done), {});
}

void PartitionLog::State::restart_at(Offset start,
                                     std::optional<History> history,
                                     runtime::IoDone<void> done) {
    CHECK(is_open_ && !is_closed_);
    CHECK(start >= Offset(0));
    if (refuse_failed(done)) return;
    if (is_rebuilding_) {
        deferred_.emplace_back(
            [this, start, history = std::move(history), done = std::move(done)]() mutable {
                restart_at(start, std::move(history), std::move(done));
            });
        log_start_ = log_end_ = start;
        return;
    }
    RecoveryPlan plan;
    plan.restart_at = start;
    plan.history = std::move(history);
    const bool goes_back = start <= log_start_ || start < segments_.front().base;
    plan.sets_aside =
        is_incomplete() || (goes_back && start < committed_end_ && log_start_ < log_end_);
    rebuild(std::move(plan), {}, std::move(done));
    log_start_ = start;
    log_end_ = start;
    tail_.drop_from(Offset(0));
}

// Truncation runs the recovery job, which treats the first removed batch like a torn one. A repair
// runs it after its `change` of the files.
void PartitionLog::State::rebuild(RecoveryPlan plan, Job change, runtime::IoDone<void> done) {
    if (repairer_ && !change) repairer_->cancel();
    is_rebuilding_ = true;
    cleaner_.cancel();
    auto run = [this,
                plan = std::move(plan),
                change = std::move(change),
                done = std::move(done)]() mutable {
        run_rebuild(std::move(plan), std::move(change), std::move(done));
    };
    in_order([this, run = std::move(run)]() mutable {
        is_exclusive_ = true;
        when_settled(std::move(run));
    });
}

void PartitionLog::State::run_rebuild(RecoveryPlan plan, Job change, runtime::IoDone<void> done) {
    if (failure_) {
        is_rebuilding_ = false;
        exclusive_over();
        refuse_failed(done);
        for (Action& call : std::exchange(deferred_, {}))
            call();
        return;
    }
    CHECK(writes_in_flight_ == 0, "a write would land behind the cut");
    CHECK(!flusher_.is_busy(), "a flush would move the recovery point beyond the cut");
    CHECK(!cleaner_.is_running(), "a swap would bring the removed records back");
    active_file_.reset();
    for (Segment& segment : segments_)
        segment.file.reset();
    search_.forget(Offset(0), Offset(INT64_MAX));
    plan.directory = directory_;
    plan.limits = config_.indexes;
    plan.rule = rules_.recovery;
    plan.now = runtime_.clock.wall();
    plan.checks_integrity = checks_integrity();
    plan.seal = seal_.file();
    seal_.close_file();
    const bool is_repair = static_cast<bool>(change);
    plan.open.recovery_point =
        std::min({recovery_point_, unsaved_epochs_, plan.cut_at.value_or(recovery_point_)});
    plan.open.producer_count_max = config_.producer_count_max;
    plan.open.is_tiered = config_.is_tiered;
    const auto recovered = std::make_shared<RecoveredLog>();
    std::deque<Job> jobs;
    if (is_repair) jobs.push_back(std::move(change));
    jobs.push_back(recover_log(std::move(plan), recovered));
    run_exclusive(run_each(std::move(jobs)),
                  [this, recovered, is_repair, done = std::move(done)](
                      Expected<void, IoError> outcome) mutable {
                      is_rebuilding_ = false;
                      if (outcome) rebuilt(*recovered, is_repair);
                      answer<void>(std::move(done), std::move(outcome));
                      // The deferred calls run all at once, because later calls must find the log
                      // end that these appends lead to.
                      for (Action& call : std::exchange(deferred_, {}))
                          call();
                  });
}

void PartitionLog::State::rebuilt(RecoveredLog& recovered, bool is_repair) {
    // A checkpoint with the recovery point from before the truncation may be being written. If it
    // says 100 and create_segment() assumed less, a roll at 50 would not flush first, and recovery
    // would trust a segment whose tail a power loss has taken.
    saved_recovery_point_ = std::max(saved_recovery_point_, recovery_point_);
    const bool was_incomplete = is_incomplete();
    const log::EpochCache epochs = epochs_;
    adopt(recovered);
    is_repair ? cleaner_.estimate_expiry() : cleaner_.limit_expiry(log_end_);
    if (is_incomplete()) tail_.drop_from(Offset(0));
    if (is_incomplete() || (is_repair && was_incomplete))
        return trace_recovery({.shutdown = Shutdown::clean}, recovered.report);
    if (is_repair) {
        // The epoch of a leader may have no records yet.
        if (!epochs.entries().empty() && epochs.entries().back().start == log_end_)
            begin_epoch(epochs.entries().back().epoch, log_end_);
        trace::emit(runtime_.trace, kinds::LogSynced{name_.topic, name_.index, log_end_});
        return;
    }
    // The records that replace the removed ones are dirty. If they counted as clean, no pass would
    // map their keys, and older values would stay for ever.
    cleaner_.set_clean_end(std::min(cleaner_.clean_end(), active().base));
    trace::emit(
        runtime_.trace,
        kinds::LogTruncated{.topic = name_.topic, .partition = name_.index, .to = log_end_});
    if (log_start_ < log_end_) return;
    trace::emit(
        runtime_.trace,
        kinds::LogStartMoved{.topic = name_.topic, .partition = name_.index, .to = log_start_});
}

void PartitionLog::State::apply_retention(WallTime now,
                                          Offset high_watermark,
                                          runtime::IoDone<RetentionResult> done) {
    CHECK(is_open_ && !is_closed_);
    if (refuse_change(done)) return;
    if (is_rebuilding_) {
        deferred_.emplace_back([this, now, high_watermark, done = std::move(done)]() mutable {
            apply_retention(now, high_watermark, std::move(done));
        });
        return;
    }
    // A pass of compaction reads the oldest segments, and its swap would bring deleted ones back.
    // If retention cancelled it, a pass that takes longer than the interval of this check would
    // never end. So a later call deletes the segments. `delete_oldest` asserts it.
    if (cleaner_.is_running() || repairer_) return end_retention({{}, log_start_}, std::move(done));
    std::vector<SegmentSummary> all = summaries();
    // A timestamp in the future keeps a segment in the store, but not on the disk (KAFKA-20609).
    for (std::size_t i = 0; config_.is_tiered && i < all.size(); ++i) {
        if (all[i].largest_timestamp > now) all[i].largest_timestamp = segments_[i].modified_at;
    }
    RetentionInput input{.now = now, .log_start = log_start_, .high_watermark = high_watermark};
    RetentionVerdict verdict = judge_retention(config_.retention, all, input);
    // A tiered log rolls here, too, because only sealed segments are copied.
    if (verdict.count() == all.size()) begin_segment(log_end_);
    // A tiered log keeps each segment until the store has it. If the store is down, local retention
    // would otherwise delete records that must be kept for retention.ms. `delete_oldest` asserts
    // it.
    if (config_.is_tiered) {
        input.high_watermark = std::min(high_watermark, std::max(copied_end_, log_start_));
        verdict = judge_retention(config_.retention, all, input);
    }
    CHECK(verdict.count() == 0 || all[verdict.count() - 1].end <= high_watermark,
          "retention would delete uncommitted records");
    // Recovery has put this empty file in the place of records that turn out to be in the store.
    const bool is_in_store = config_.is_tiered && all.size() > 1 && all.front().size_bytes == 0 &&
                             damages_.contains(all.front().base) && all.front().end <= copied_end_;
    if (verdict.count() > 0 || is_in_store)
        delete_oldest(std::max<std::size_t>(verdict.count(), 1));
    const RetentionResult result{verdict, log_start_};
    in_order([this, result, done = std::move(done)]() mutable {
        end_retention(result, std::move(done));
    });
}

// Until the recovery point moves on, only the seal knows that the recovered records are durable.
// Retention visits one log at a time, so saving the postponed epochs here does not crowd the disk.
void PartitionLog::State::end_retention(const RetentionResult& result,
                                        runtime::IoDone<RetentionResult> done) {
    auto finish = [this, result, done = std::move(done)]() mutable {
        if (!refuse_failed(done)) answer<RetentionResult>(std::move(done), result);
    };
    const bool catches_up = has_postponed_epochs_ && !mover_ && !is_rebuilding_;
    catches_up ? save_epochs(std::move(finish)) : finish();
}

void PartitionLog::State::delete_oldest(std::size_t count) {
    CHECK(count < segments_.size());
    CHECK(!config_.is_tiered || segments_[count].base <= std::max(copied_end_, log_start_),
          "the store lacks records below {}",
          segments_[count].base);
    CHECK(!cleaner_.is_running(), "a swap would bring the deleted records back");
    std::vector<Offset> bases;
    for (std::size_t i = 0; i < count; ++i) {
        bases.push_back(segments_.front().base);
        search_.forget_index(bases.back());
        segments_.pop_front();
        trace::emit(runtime_.trace,
                    kinds::SegmentDeleted{.topic = name_.topic,
                                          .partition = name_.index,
                                          .base = bases.back()});
    }
    select_damage(Offset(0));
    if (config_.is_tiered) {
        trace::emit(runtime_.trace,
                    kinds::LocalStartMoved{name_.topic, name_.index, local_start()});
    } else {
        advance_log_start(segments_.front().base);
    }
    auto rename = [this, bases = std::move(bases)]() mutable {
        failure_ ? exclusive_over() : rename_deleted(std::move(bases));
    };
    // Without this, the next start would find the segments missing.
    auto withdraw = [this,
                     first = segments_.front().base,
                     start = log_start_,
                     open = config_.is_tiered ? open_transactions_of(segments_, producers_)
                                              : OpenTransactions(),
                     rename = std::move(rename)]() mutable {
        Seal seal = seal_.seal();
        // A swap that has just begun may have withdrawn it, and restores it only if it succeeds.
        if (seal.first_base != withdrawn_base) seal.first_base = first;
        seal.log_start = start;
        seal.epochs.truncate_from_start(
            start_of_kept_epochs(seal.topic_id, std::min(start, first), seal.synced_end));
        seal.has_first_snapshot = false;
        while (!seal.segments.empty() && seal.segments.begin()->first < first) {
            const SegmentClaim claim = seal.segments.begin()->second;
            seal.withdraw(claim.base);
            seal.has_first_snapshot = claim.has_snapshot && claim.end == first;
        }
        seal.open_transactions = std::move(open);
        seal_.replace(std::move(seal));
        write_seal(SealFile::Durability::synced, std::move(rename));
    };
    in_order([this, withdraw = std::move(withdraw)]() mutable {
        is_exclusive_ = true;
        // A running flush still opens files by their old names.
        when_settled(std::move(withdraw));
    });
}

// Renames the oldest segment first, and each one durably. In any other order a crash could leave
// the segments 0 and 20 without 10. The saved log start can still be 0, and recovery looks for no
// hole below the recovery point, so consumers would skip from 9 to 20 without an error. The
// property `log-intact` checks it.
void PartitionLog::State::rename_deleted(std::vector<Offset> bases) {
    CHECK(!flusher_.is_busy(), "a flush would create files of a deleted segment");
    std::vector<DiskOp> operations;
    const auto rename = [&](Offset base, SegmentFile kind) {
        const std::string path = path_of(base, kind);
        operations.emplace_back(
            RenamePath{path, path + std::string(deleted_suffix), IfMissing::go_on});
    };
    for (const Offset base : bases) {
        rename(base, SegmentFile::log);
        operations.emplace_back(SyncDirectory{directory_});
        for (const SegmentFile kind : {SegmentFile::offset_index,
                                       SegmentFile::time_index,
                                       SegmentFile::txn_index,
                                       SegmentFile::snapshot})
            rename(base, kind);
    }
    run_exclusive(run_in_order(std::move(operations)),
                  [this, bases = std::move(bases)](const Expected<void, IoError>& outcome) {
                      if (!outcome) return;
                      const Offset first = std::min(log_start_, segments_.front().base);
                      const Seal& seal = seal_.seal();
                      if (stored_epochs_.truncate_from_start(
                              start_of_kept_epochs(seal.topic_id, first, seal.synced_end)))
                          epochs_changed(log_end_);  // none of the records has another epoch
                      remover_.remove_after(config_.file_delete_delay, bases);
                  });
}

void PartitionLog::State::close(runtime::IoDone<void> done) {
    CHECK(is_open_ && !is_closed_);
    if (is_rebuilding_) {
        deferred_.emplace_back(
            [this, done = std::move(done)]() mutable { close(std::move(done)); });
        return;
    }
    is_closed_ = true;
    if (mover_) mover_->cancel();
    if (repairer_) repairer_->cancel();
    cleaner_.cancel();
    remover_.cancel();
    in_order([this, done = std::move(done)]() mutable {
        is_exclusive_ = true;
        // Recovery removes an epoch without records, which costs four syncs for each idle log. If
        // it is already saved, removing it here would only move that work to the stop.
        if (!is_incomplete()) stored_epochs_.truncate_from_end(log_end_);
        save_epochs();
        when_settled([this, done = std::move(done)]() mutable { close_now(std::move(done)); });
    });
}

void PartitionLog::State::close_now(runtime::IoDone<void> done) {
    if (refuse_failed(done)) return exclusive_over();
    // Its seal lacks the claim of a close, so the next start recovers it.
    if (is_incomplete()) {
        answer<void>(std::move(done), {});
        return exclusive_over();
    }
    // The marker of a clean shutdown follows, and the next start verifies nothing.
    CHECK(writes_in_flight_ == 0 && !flusher_.is_busy(), "unsynced records would count as clean");
    active_->seal();
    Flush last{.base = active().base,
               .end = log_end_,
               .indexes = active_->take_unwritten(),
               .aborted = log::encode_transaction_index(active().aborted)};
    if (log_end_ > snapshot_end_) last.snapshot = log::encode_snapshot(producers_);
    runner_.lend(sealed_slot, active_file_);
    std::vector<DiskOp> operations = flusher_.operations_of(last);
    auto closed = [this, done = std::move(done)]() mutable {
        if (refuse_failed(done)) return;
        recovery_point_ = snapshot_end_ = log_end_;
        flusher_.durable_to(log_end_);
        seal_.close_file();
        answer<void>(std::move(done), {});
    };
    run_exclusive(
        run_in_order(std::move(operations)),
        [this, closed = std::move(closed)](const Expected<void, IoError>& outcome) mutable {
            SegmentClaim claim = claim_for(active(), *active_);
            claim.has_snapshot = claim.end > claim.base;
            if (outcome) seal_.add_closed(claim);
            write_seal(SealFile::Durability::synced, std::move(closed));
        });
}

}  // namespace glasslog::storage
