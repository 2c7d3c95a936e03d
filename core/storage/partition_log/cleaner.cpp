#include "core/storage/partition_log/cleaner.hpp"

#include "core/base/check.hpp"
#include "core/log/elapsed.hpp"
#include "core/runtime/rare_paths.hpp"
#include "core/storage/compaction/swap.hpp"
#include "core/storage/partition_log/state.hpp"
#include "core/trace/kinds/partition.hpp"
#include "core/trace/log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::storage {

namespace {

// "0-3,7".
trace::OffsetList removed_offsets(const CleanedSegment& cleaned) {
    trace::OffsetList offsets;
    for (const auto& [first, last] : cleaned.removed)
        offsets.add({first, last});
    return offsets;
}

}  // namespace

// Only durable records may replace older ones. If a=2 were unsynced when it replaced a=1, a power
// loss would leave the key without any value. readable_end() sets the same limit for the dirty
// range, and `plan_of` asserts it; this one also keeps the survey from trusting an unsynced marker.
// A flush that ended after the swap would also append its old entries to the new indexes. The
// scenario `compacted-before-flush` checks it.
std::vector<SegmentSummary> PartitionLog::Cleaner::durable_segments() const {
    std::vector<SegmentSummary> segments = log_.summaries();
    std::erase_if(segments, [&](const auto& one) { return one.base >= log_.flushed_end_; });
    return segments;
}

bool PartitionLog::Cleaner::has_sealed_segment() const {
    return log_.segments_.size() > 1;
}

void PartitionLog::Cleaner::estimate_expiry() {
    assume_expired_below(std::min(log_.opened_as_.clean_end, log_.log_end_));
    for (const Segment& segment : log_.segments_) {
        if (segment.is_compacted) assume_expired_below(segment.end);
    }
}

// Returns the end of the batches that a pass may read. If an uncommitted a=2 replaced the committed
// a=1, and the next leader made this replica truncate a=2, both values would be gone. `plan_of`
// asserts it.
Offset PartitionLog::Cleaner::readable_end(const CompactionRequest& request) const {
    // This planted mistake ignores the high watermark.
    if (log_.rules_.compaction == CompactionRule::beyond_high_watermark) return log_.flushed_end_;
    return std::min(log_.flushed_end_, request.high_watermark);
}

// The range also ends at the first open transaction. That only saves passes which could clean
// nothing: a pass stops there by itself (TransactionSurvey::decided_end).
DirtyRange PartitionLog::Cleaner::range_of(const CompactionRequest& request) const {
    const Offset open = log_.producers_.first_open_transaction().value_or(log_.log_end_);
    return dirty_range(durable_segments(),
                       {.start = std::max(clean_end_, log_.log_start_),
                        .end = std::min(readable_end(request), open)},
                       request);
}

bool PartitionLog::Cleaner::is_due(const DirtyRange& range,
                                   const CompactionRequest& request) const {
    // After a restart, the high watermark can be below the saved clean end. Usually it only lags,
    // but a checkpoint from before a truncation can call uncommitted records clean. As a
    // precaution, a pass for an expired horizon waits instead of rewriting them. `plan_of` asserts
    // it.
    if (range.start > readable_end(request)) return false;
    if (horizon_ && *horizon_ <= request.now && !keeps_expired(request)) {
        // The clean end can lie within a segment, which a pass rewrites as a whole. So it also
        // waits until the rest of that segment is committed, or the next leader could truncate a
        // compacted segment. The scenario `expiry-waits-for-a-commit` checks it.
        return std::ranges::none_of(durable_segments(), [&](const SegmentSummary& one) {
            return one.base < range.start && one.end > readable_end(request);
        });
    }
    if (range.end == range.start || blocked_ == Extent{range.start, readable_end(request)})
        return false;
    // The first timestamp is unknown if recovery has not read the segment: it counts as old.
    const Segment& oldest = log_.segments_[log_.segment_holding(range.start)];
    const WallTime since = oldest.first_timestamp.value_or(WallTime());
    return range.ratio > request.policy.dirty_ratio_min ||
           log::elapsed_ms(since, request.now) > request.policy.lag_ms_max;
}

// The active segment is never cleaned, so max.compaction.lag.ms limits its age. Producers choose
// timestamps, so only their differences count; these also cover the time before a restart.
bool PartitionLog::Cleaner::must_roll(const CompactionRequest& request) const {
    const Segment& active = log_.segments_.back();
    if (active.size_bytes == 0) return false;
    const WallTime first = active.first_timestamp.value_or(WallTime());
    const std::int64_t span_ms =
        first.milliseconds() < 0 ? 0 : log::elapsed_ms(first, active.largest.timestamp);
    const std::int64_t age_ms = log::elapsed_ms(active.created_at, request.now);
    return std::max(span_ms, age_ms) > request.policy.lag_ms_max;
}

std::optional<std::uint32_t> PartitionLog::Cleaner::need(const CompactionRequest& request) const {
    const bool is_usable =
        !log_.failure_ && !log_.is_rebuilding_ && !log_.is_closed_ && !log_.damage_;
    if (!is_usable || log_.mover_ || is_uncleanable_ || stage_ != Stage::idle) return std::nullopt;
    const DirtyRange range = range_of(request);
    if (is_due(range, request)) return range.ratio;
    return must_roll(request) ? std::optional<std::uint32_t>(0) : std::nullopt;
}

CompactionPlan PartitionLog::Cleaner::plan_of(const CompactionRequest& request) const {
    CompactionPlan plan;
    plan.directory = log_.directory_;
    plan.segments = durable_segments();
    plan.request = request;
    plan.log_start = log_.log_start_;
    plan.dirty = range_of(request);
    CHECK(plan.dirty.end <= log_.recovery_point_, "unsynced records would replace others");
    CHECK(plan.dirty.end <= request.high_watermark ||
              log_.rules_.compaction == CompactionRule::beyond_high_watermark,
          "uncommitted records would replace others");
    plan.keeps_expired = keeps_expired(request);
    plan.has_expired_horizon = horizon_ && *horizon_ <= request.now && !plan.keeps_expired;
    // Recovery replays from the recovery point that it finds in the checkpoint file, so the pass
    // assumes the lowest one possible. Suppose that the file says 20, the log has reached 40, and
    // the marker at 25 ends a transaction that is open in the snapshot at 20. If the pass went by
    // 40 and removed the marker, a crash would leave that transaction open for ever.
    CHECK(log_.saved_recovery_point_min_ <= log_.recovery_point_, "a checkpoint could be lower");
    plan.replay_start = log_.segments_[log_.segment_holding(log_.saved_recovery_point_min_)].base;
    for (const auto& [id, producer] : log_.producers_.producers()) {
        const auto batches = producer.batches();
        plan.producers[id] = {producer.epoch,
                              batches.empty() ? no_offset : batches.back().last_offset};
        // The state does not show where a marker has raised the epoch.
        if (batches.empty() && request.high_watermark < log_.log_end_)
            plan.producers[id].is_committed_unknown = true;
        const auto uncommitted = std::ranges::find_if(batches, [&](const auto& batch) {
            return batch.last_offset >= request.high_watermark;
        });
        if (uncommitted == batches.end() || uncommitted->last_sequence == no_sequence) continue;
        plan.producers[id].committed = log::sequence_before(uncommitted->base_sequence(), 1);
        plan.producers[id].is_committed_unknown = uncommitted == batches.begin();
    }
    plan.segment_bytes = log_.config_.segment_bytes;
    plan.indexes = log_.config_.indexes;
    for (std::uint64_t& word : plan.secret)
        word = log_.runtime_.random.draw("compaction.secret", log_.directory_);
    if (is_forced(log_.runtime_, runtime::RarePath::full_offset_map)) {
        const auto key_count = static_cast<std::size_t>(1 + plan.secret[0] % 3);
        // One entry always stays empty.
        plan.request.limits.map_bytes_max = OffsetMap::entry_bytes * (key_count + 1);
    }
    plan.rule = log_.rules_.compaction;
    if (log_.checks_integrity()) {
        plan.claims = log_.seal_.seal().segments;
        plan.epochs = log_.epochs_;
    }
    return plan;
}

void PartitionLog::Cleaner::compact(const CompactionRequest& request, runtime::IoDone<void> done) {
    CHECK(log_.is_open_);
    if (log_.refuse_failed(done)) return;
    if (!need(request)) return log_.answer<void>(std::move(done), {});
    if (must_roll(request)) log_.begin_segment(log_.log_end_);
    if (!is_due(range_of(request), request)) return log_.answer<void>(std::move(done), {});
    pass_ = std::make_unique<Pass>(log_.runtime_, plan_of(request));
    pass_->readable_end = readable_end(request);
    pass_->done = std::move(done);
    is_cancelled_ = false;
    run_slice();
}

void PartitionLog::Cleaner::cancel() {
    is_cancelled_ = true;
    if (stage_ == Stage::resting || stage_ == Stage::draining) discard({});
}

void PartitionLog::Cleaner::run_slice() {
    stage_ = Stage::working;
    for (std::size_t i = 0; i < pass_->files.size(); ++i) {
        if (pass_->files[i])
            pass_->runner.lend(CompactionJob::slots[i], std::move(pass_->files[i]));
    }
    pass_->runner.run([this](const Completion& completion) { return pass_->job.step(completion); },
                      [this](const Expected<void, IoError>& outcome) { slice_ended(outcome); });
}

void PartitionLog::Cleaner::slice_ended(const Expected<void, IoError>& outcome) {
    // A cancelled pass has copied segments that may be about to be truncated. Swapping its files in
    // would bring those records back. `swap` asserts it.
    if (!outcome || is_cancelled_ || log_.failure_) return discard(outcome);
    for (std::size_t i = 0; i < pass_->files.size(); ++i)
        pass_->files[i] = pass_->runner.keep(CompactionJob::slots[i]);
    const CompactionJob& job = pass_->job;
    switch (job.pause()) {
        case CompactionJob::Pause::slice:
            return rest();
        case CompactionJob::Pause::cleaned:
            // Every read that begins from now on waits for the swap, and sees its result.
            if (job.filter().expired_end() > pass_->expired_end) {
                pass_->expired_end = job.filter().expired_end();
                expiry_ = {std::max(expiry_.end, pass_->expired_end), expiry_.count + 1};
            }
            stage_ = Stage::draining;
            if (read_count_ == 0) swap();
            return;
        case CompactionJob::Pause::corrupt:
            if (job.damage() && log_.checks_integrity()) {
                log_.note_damage(*job.damage());
            } else {
                give_up(job.complaint());
            }
            return discard({});
        case CompactionJob::Pause::over:
            blocked_.reset();
            // A flush that has ended meanwhile can have added the marker that this pass has missed,
            // so the end is that of the plan. With the present one, no further pass would be due.
            // The test `GoesOnIfTheMarkerWasFlushedDuringABlockedPass` checks it.
            if (job.is_blocked()) blocked_ = Extent{job.plan().dirty.start, pass_->readable_end};
            // The range counts as clean only here, after its last swap. No later pass maps it, so
            // older values that an interrupted pass had left behind would stay for ever. The
            // property `compaction-keeps-latest` checks it.
            if (job.filter().end() > job.plan().dirty.start || job.plan().has_expired_horizon) {
                clean_end_ = job.filter().clean_end();
                horizon_ = job.filter().latest_horizon();
            }
            return finish({});
    }
}

// The next slice waits for a timer even without a rate limit, so that the reactor handles its
// connections in between.
void PartitionLog::Cleaner::rest() {
    const CompactionRequest& request = pass_->job.plan().request;
    const auto space = log_.runtime_.disk.estimate_space(log_.directory_);
    if (space && request.free_bytes_min > 0 &&
        space->free_bytes < request.free_bytes_min + request.limits.slice_bytes) {
        const char* const reason = "the disk is nearly full; free disk space";
        return discard(Unexpected{IoError{IoCode::full, log_.directory_, 0, reason}});
    }
    leave_stage(Stage::resting);
    const auto bytes = static_cast<std::int64_t>(pass_->job.io_bytes());
    const std::int64_t rate = pass_->job.plan().request.limits.bytes_per_second_max;
    const Duration delay =
        Duration::microseconds(bytes * million / std::max<std::int64_t>(rate, 1));
    pass_->job.resume();
    pass_->timer = log_.runtime_.executor.at(log_.runtime_.clock.now() + delay,
                                             gate_.wrap([this] { run_slice(); }));
}

void PartitionLog::Cleaner::read_ended() {
    if (--read_count_ == 0 && stage_ == Stage::draining) swap();
    if (read_count_ == 0 && drained_) std::exchange(drained_, {})();
}

// A Fetch looks up the aborts and then reads, so a read that waits for the swap pairs the old list
// with the new file. If the swap removes a listed marker, the consumer would never see that abort
// end, and skip the producer's later, committed batches. The shorter list also suits the old files,
// in case the pass is cancelled: it lacks only transactions without batches
// (BatchFilter::follow_transaction). The test `NeverListsAnAbortWhoseMarkerTheReadLacks` checks it.
void PartitionLog::Cleaner::omit_obsolete(log::AbortedTransactions& found) const {
    if (stage_ != Stage::draining && stage_ != Stage::swapping) return;
    const CleanedSegment& cleaned = *pass_->job.cleaned();
    std::erase_if(found, [&](const log::AbortedTransaction& one) {
        return one.last_offset >= cleaned.segment.base && one.last_offset < cleaned.end &&
               !std::ranges::binary_search(cleaned.segment.aborted,
                                           one.last_offset,
                                           {},
                                           &log::AbortedTransaction::last_offset);
    });
}

void PartitionLog::Cleaner::hold_reads(UniqueFunction<void()> drained) {
    holds_reads_ = true;
    if (read_count_ == 0) return drained();
    drained_ = std::move(drained);
}

void PartitionLog::Cleaner::release_reads() {
    holds_reads_ = false;
    drained_ = {};
    for (auto& start : std::exchange(held_, {}))
        start();
}

void PartitionLog::Cleaner::swap() {
    CHECK(read_count_ == 0, "a read would use positions of the old files");
    CHECK(!is_cancelled_, "a truncation may have changed the segments");
    CHECK(!is_uncleanable_, "a leftover file would make recovery undo the swap");
    stage_ = Stage::swapping;
    const CleanedSegment& cleaned = *pass_->job.cleaned();
    const Offset replay_start = pass_->job.plan().replay_start;
    CHECK(replay_start <= cleaned.segment.base || replay_start >= cleaned.end,
          "the swap would delete the snapshot from which recovery replays");
    // The files are closed first. Otherwise the reactor would free the blocks of a large file when
    // it closes it.
    for (const Offset base : cleaned.bases)
        log_.find_segment(base)->file.reset();
    runtime::count(log_.runtime_,
                   runtime::Counter::compacted_bytes,
                   static_cast<std::int64_t>(cleaned.bytes_before));
    trace::emit(log_.runtime_.trace,
                trace::kinds::SegmentsCompacted{
                    .topic = log_.name_.topic,
                    .partition = log_.name_.index,
                    .base = cleaned.segment.base,
                    .upto = cleaned.end,
                    .segments = static_cast<std::int32_t>(cleaned.bases.size()),
                    .bytes_before = static_cast<std::int64_t>(cleaned.bytes_before),
                    .bytes_after = static_cast<std::int64_t>(cleaned.segment.size_bytes),
                    .removed_records = cleaned.removed_count,
                    .removed = removed_offsets(cleaned)});
    // After a crash, either the old segments or the new one can be there.
    Seal seal = log_.seal_.seal();
    pass_->has_snapshot = seal.segments[cleaned.bases.back()].has_snapshot;
    for (const Offset base : cleaned.bases) {
        // Only its claim shows that a segment of Kafka's rightly ends in a gap; see has_hole().
        const Offset next = log_.segments_.at(log_.segment_after(base)).base;
        if (seal.segments[base].end < next) seal.first_base = withdrawn_base;
        seal.withdraw(base);
    }
    seal.allow_gaps_in(cleaned.segment.base);
    log_.seal_.replace(std::move(seal));
    log_.write_seal(SealFile::Durability::synced, [this] { swap_files(); });
}

void PartitionLog::Cleaner::swap_files() {
    if (log_.failure_) return finish(Unexpected{*log_.failure_});
    auto swapped = [this](const Expected<void, IoError>& outcome) {
        // Some old segments may be gone, and only recovery can complete the swap. So the log fails.
        if (!outcome) log_.fail(outcome.error());
        if (!outcome) return finish(outcome);
        replace_segments(*pass_->job.cleaned());
        if (is_cancelled_) return finish({});
        rest();
    };
    const std::vector<Offset>& bases = pass_->job.cleaned()->bases;
    pass_->runner.run(run_in_order(swap_operations(log_.directory_, bases)), std::move(swapped));
}

void PartitionLog::Cleaner::replace_segments(const CleanedSegment& cleaned) {
    const auto first = log_.segments_.begin() +
                       static_cast<std::ptrdiff_t>(log_.segment_holding(cleaned.segment.base));
    const auto end = first + std::ssize(cleaned.bases);
    CHECK(first->base == cleaned.bases.front() && end->base == cleaned.end);
    const WallTime modified_at = (end - 1)->modified_at;
    *first = cleaned.segment;
    first->modified_at = first->created_at = modified_at;
    log_.segments_.erase(first + 1, end);
    log_.search_.forget(cleaned.segment.base, cleaned.end);
    log_.tail_.drop_below(cleaned.end);
    ++log_.rewrite_count_;
    SegmentClaim claim = cleaned.claim;
    claim.has_snapshot = pass_->has_snapshot && claim.end == cleaned.end;
    log_.seal_.add_segment(claim);
    Seal seal = log_.seal_.seal();
    if (seal.first_base == withdrawn_base) seal.first_base = log_.segments_.front().base;
    log_.seal_.replace(std::move(seal));
    log_.write_seal(SealFile::Durability::synced, [] {});
    log_.damages_.erase(log_.damages_.lower_bound(claim.base),
                        log_.damages_.lower_bound(cleaned.end));
    log_.select_damage(Offset(0));
}

// Starts the reads and the changes that have waited.
void PartitionLog::Cleaner::leave_stage(Stage next) {
    stage_ = next;
    for (auto& start : std::exchange(held_, {}))
        start();
    log_.check_settled();
}

void PartitionLog::Cleaner::give_up(const std::string& reason) {
    is_uncleanable_ = true;
    trace::log(log_.runtime_.trace,
               trace::LogLevel::error,
               "storage",
               fmt::format("cannot compact {}: {}; the log grows until you repair or replace this "
                           "replica, and restart the broker",
                           log_.directory_,
                           reason));
}

// Recovery takes a `.cleaned` file for the sign of an uncommitted swap, at its base or later. If
// one stayed at 0, and a crash interrupted the swap at 20 after its old segments are gone, recovery
// would delete the new one as well. So if the removal fails, no further pass begins.
// `swap` asserts it.
void PartitionLog::Cleaner::discard(Expected<void, IoError> outcome) {
    pass_->timer.cancel();
    pass_->files = {};
    const auto& cleaned = pass_->job.cleaned();
    std::vector<DiskOp> operations;
    if (cleaned) operations = discard_operations(log_.directory_, cleaned->segment.base);
    pass_->runner.run(run_in_order(std::move(operations)),
                      [this, outcome = std::move(outcome)](const Expected<void, IoError>& removed) {
                          if (!removed) give_up(removed.error().text());
                          finish(outcome);
                      });
    leave_stage(Stage::working);
}

// Called by the runner of the pass, which may be destroyed in its callback.
void PartitionLog::Cleaner::finish(Expected<void, IoError> outcome) {
    log_.answer<void>(std::move(pass_->done), std::move(outcome));
    pass_.reset();
    leave_stage(Stage::idle);
}

std::optional<std::uint32_t> PartitionLog::compaction_need(const CompactionRequest& request) const {
    return state_->cleaner_.need(request);
}

void PartitionLog::compact(const CompactionRequest& request, runtime::IoDone<void> done) {
    state_->cleaner_.compact(request, std::move(done));
}

void PartitionLog::cancel_compaction() {
    state_->cleaner_.cancel();
}

bool PartitionLog::is_uncleanable() const {
    return state_->cleaner_.is_uncleanable();
}

Offset PartitionLog::clean_end() const {
    return state_->cleaner_.clean_end();
}

const log::Expiry& PartitionLog::expiry() const {
    return state_->cleaner_.expiry();
}

bool PartitionLog::keeps_expired(const CompactionRequest& request) const {
    return state_->cleaner_.keeps_expired(request);
}

bool PartitionLog::has_sealed_segment() const {
    return state_->cleaner_.has_sealed_segment();
}

}  // namespace glasslog::storage
