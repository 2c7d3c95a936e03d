#include "core/storage/partition_log/partition_log.hpp"

#include "core/base/check.hpp"
#include "core/log/elapsed.hpp"
#include "core/protocol/batch/header_fields.hpp"
#include "core/runtime/rare_paths.hpp"
#include "core/storage/integrity/report.hpp"
#include "core/storage/partition_log/state.hpp"
#include "core/trace/kinds/tiered.hpp"
#include "core/trace/log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::storage {

namespace kinds = trace::kinds;

namespace {

// "data/orders-0" belongs to orders-0. A directory with another name format is traced by its name.
PartitionName name_of(const std::string& directory) {
    const std::string last = directory.substr(directory.rfind('/') + 1);
    auto parsed = parse_partition_directory_name(last);
    return parsed ? std::move(parsed->name) : PartitionName{last, PartitionIndex(0)};
}

// If a new segment could hold only the first batches of `request`, removes and returns these. It
// would begin at `log_end`, or with the first batch if that is out of reach.
std::optional<AppendRequest> take_near_batches(AppendRequest& request, Offset log_end) {
    const log::BatchFacts& first = request.facts.front();
    const Offset base = first.last_offset - log_end > INT32_MAX ? first.base_offset : log_end;
    const auto is_near = [base](const log::BatchFacts& facts) {
        return facts.last_offset - base <= INT32_MAX;
    };
    if (is_near(request.facts.back()) || !is_near(request.facts.front())) return std::nullopt;
    std::size_t count = 0;
    std::size_t size = 0;
    for (; is_near(request.facts[count]); ++count)
        size += request.facts[count].size_bytes;
    AppendRequest near{request.batches.slice(0, size),
                       request.facts.first(count),
                       request.kept_bytes};
    request.batches = request.batches.slice(size, request.batches.size() - size);
    request.facts = request.facts.subspan(count);
    return near;
}

// True if compaction has removed records from the batch at this position of `request`.
bool lacks_records(const AppendRequest& request, std::size_t at, const log::BatchFacts& facts) {
    const ByteView count = request.batches.view().subspan(at + protocol::batch_record_count_at, 4);
    return load_be<std::int32_t>(count.data()) <= facts.last_offset - facts.base_offset;
}

}  // namespace

PartitionLog::State::State(const runtime::Runtime& runtime,
                           std::string directory,
                           LogConfig config,
                           StorageRules rules)
    : runtime_(runtime),
      directory_(std::move(directory)),
      config_(std::move(config)),
      rules_(rules),
      name_(name_of(directory_)),
      runner_(runtime.executor, runtime.disk),
      epoch_file_(runtime.executor, runtime.disk, directory_ + "/" + std::string(epoch_file_name)) {
}

std::string PartitionLog::State::path_of(Offset base, SegmentFile kind) const {
    return directory_ + "/" + segment_file_name(base, kind);
}

// Returns the last segment whose base is at or below `offset`, or the first segment.
std::size_t PartitionLog::State::segment_holding(Offset offset) const {
    const std::size_t after = segment_after(offset);
    return after == 0 ? 0 : after - 1;
}

// Returns the first segment whose base is above `offset`. This is also correct when retention has
// deleted the segment at `offset`.
std::size_t PartitionLog::State::segment_after(Offset offset) const {
    const auto is_above = [](Offset asked, const Segment& segment) { return asked < segment.base; };
    const auto above = std::upper_bound(segments_.begin(), segments_.end(), offset, is_above);
    return static_cast<std::size_t>(above - segments_.begin());
}

Segment* PartitionLog::State::find_segment(Offset base) {
    if (segments_.empty()) return nullptr;
    Segment& segment = segments_[segment_holding(base)];
    return segment.base == base ? &segment : nullptr;
}

void PartitionLog::State::open(OpenLog how, runtime::IoDone<Loaded> done) {
    CHECK(!is_open_);
    is_open_ = true;
    how.producer_count_max = config_.producer_count_max;
    how.is_tiered = config_.is_tiered;
    opened_as_ = how;
    saved_recovery_point_ = saved_recovery_point_min_ = how.recovery_point;
    if (how.shutdown == Shutdown::unclean) {
        trace::emit(runtime_.trace,
                    kinds::RecoveryStarted{.topic = name_.topic,
                                           .partition = name_.index,
                                           .from = how.recovery_point});
    }
    const auto recovered = std::make_shared<RecoveredLog>();
    RecoveryPlan plan{.directory = directory_,
                      .open = how,
                      .limits = config_.indexes,
                      .rule = rules_.recovery,
                      .cut_at = std::nullopt,
                      .restart_at = std::nullopt,
                      .now = runtime_.clock.wall(),
                      .checks_integrity = checks_integrity()};
    run_exclusive(
        recover_log(std::move(plan), recovered),
        [this, how, recovered, done = std::move(done)](Expected<void, IoError> outcome) mutable {
            if (!outcome) return answer<Loaded>(std::move(done), Unexpected{outcome.error()});
            adopt(*recovered);
            // A checkpoint beyond the log end describes records that are gone. If the records that
            // take their offsets counted as clean, no pass would map their keys, and older values
            // would stay for ever.
            cleaner_.set_clean_end(how.clean_end <= log_end_ ? how.clean_end : Offset(0));
            cleaner_.estimate_expiry();
            trace_recovery(how, recovered->report);
            answer<Loaded>(std::move(done),
                           Loaded{.log_start = log_start_,
                                  .log_end = log_end_,
                                  .recovery = recovered->report});
        });
}

// Replaces the state by the result of the recovery job; all of its records are durable.
void PartitionLog::State::adopt(RecoveredLog& recovered) {
    ++rewrite_count_;
    segments_.assign(std::make_move_iterator(recovered.segments.begin()),
                     std::make_move_iterator(recovered.segments.end()));
    active_ = std::move(recovered.active);
    active_file_ = runner_.keep(active_slot);
    CHECK(active_file_ != nullptr);
    active().file = active_file_;
    const WallTime now = runtime_.clock.wall();
    if (active().size_bytes == 0) active().modified_at = now;
    active().created_at = active().modified_at;
    stored_epochs_ = std::move(recovered.epochs);
    CHECK(stored_epochs_.entries().empty() ||
              stored_epochs_.entries().back().start <= recovered.log_end,
          "the log would claim an epoch whose records are gone");
    epochs_ = stored_epochs_;
    epochs_.truncate_from_start(recovered.log_start);
    producers_ = log::ProducerState(config_.producer_count_max, rules_.duplicates);
    for (const auto& [id, recovered_producer] : recovered.producers.producers()) {
        log::ProducerState::Producer producer = recovered_producer;
        producer.last_append = now;
        producers_.insert(id, producer);
    }
    log_start_ = recovered.log_start;
    copied_end_ = Offset(0);
    log_end_ = recovered.log_end;
    synced_end_ = log_end_;
    recovery_point_ = log_end_;
    flushed_end_ = active().base;
    saved_recovery_point_min_ = std::min(saved_recovery_point_min_, recovery_point_);
    unsaved_epochs_ = Offset(INT64_MAX);
    saved_epoch_changes_ = epoch_changes_;
    is_named_ = !recovered.is_new;
    snapshot_end_ = recovered.snapshot_end;
    jitter_ = draw_jitter();
    seal_.reset(recovered.seal, recovered.has_seal_file);
    has_postponed_epochs_ = recovered.unsaved_epochs.has_value();
    if (has_postponed_epochs_) epochs_changed(*recovered.unsaved_epochs);
    adopt_damage(recovered);
}

void PartitionLog::State::trace_recovery(const OpenLog& how, const RecoveryReport& report) {
    runtime::Trace& trace = runtime_.trace;
    const bool was_cut = report.cut_bytes > 0 || report.dropped_segment_count > 0;
    if (report.was_unsealed || report.has_torn_seal) {
        runtime::DamageCounters& counters = trace.damage_counters();
        ++(report.was_unsealed ? counters.unsealed_count : counters.torn_count);
        trace::log(trace,
                   trace::LogLevel::info,
                   "storage",
                   fmt::format("{}: the seal was {}; the log is verified, and has a new one",
                               directory_,
                               report.has_torn_seal ? "torn" : "missing or outdated"));
    }
    if (report.has_other_epoch_file) {
        ++trace.damage_counters().torn_count;
        report_repair(trace,
                      fmt::format("{}/{}", directory_, epoch_file_name),
                      "it was damaged, or written just before the crash, and was rebuilt");
    }
    if (was_cut) {
        ++trace.damage_counters().torn_count;
        trace::emit(trace,
                    kinds::RecoveryCut{.topic = name_.topic,
                                       .partition = name_.index,
                                       .offset = log_end_,
                                       .bytes = static_cast<std::int64_t>(report.cut_bytes)});
        trace::log(
            trace,
            trace::LogLevel::warning,
            "storage",
            fmt::format("{}: truncated to offset {}, removing {} bytes and {} later segments: {}",
                        directory_,
                        log_end_,
                        report.cut_bytes,
                        report.dropped_segment_count,
                        report.reason));
    }
    if (how.shutdown == Shutdown::unclean) {
        trace::emit(trace,
                    kinds::RecoveryFinished{.topic = name_.topic,
                                            .partition = name_.index,
                                            .log_end = log_end_});
    }
    trace::emit(trace,
                kinds::LogOpened{.topic = name_.topic,
                                 .partition = name_.index,
                                 .log_start = log_start_,
                                 .log_end = log_end_});
    if (local_start() > log_start_)
        trace::emit(trace, kinds::LocalStartMoved{name_.topic, name_.index, local_start()});
}

void PartitionLog::State::append(const AppendRequest& request, runtime::IoDone<void> done) {
    CHECK(is_open_ && !is_closed_);
    CHECK(!request.facts.empty());
    CHECK(request.header.empty() || request.facts.size() == 1);
    if (refuse_change(done)) return;
    const Offset first = request.facts.front().base_offset;
    CHECK(first >= log_end_, "append at {}, log end {}", first, log_end_);
    const bool must_wait = is_exclusive_ || is_rebuilding_ || !pipeline_.empty();
    const std::size_t size = request.batches.size();
    // The end of a move can take longer than a roll, and the caller limits its unwritten bytes.
    if (must_wait && waiting_bytes_ + size > config_.waiting_bytes_max && !mover_) {
        return answer<void>(
            std::move(done),
            Unexpected{IoError{.code = IoCode::full,
                               .subject = directory_,
                               .errno_value = 0,
                               .detail = "too many appends are waiting for the disk"}});
    }
    if (is_rebuilding_) {
        waiting_bytes_ += size;
        log_end_ = request.facts.back().last_offset + 1;
        deferred_.emplace_back([this,
                                batches = request.batches,
                                facts = std::vector(request.facts.begin(), request.facts.end()),
                                kept_bytes = request.kept_bytes,
                                header = request.header,
                                done = std::move(done)]() mutable {
            waiting_bytes_ -= batches.size();
            append({batches, facts, kept_bytes, header}, std::move(done));
        });
        return;
    }
    // Recovery takes a narrow gap between two segments for damage (RecoveryJob::has_hole). So the
    // batches within reach are appended first, and only a wide gap is left between segments. A
    // failure of their write fails the log, and with it the rest.
    AppendRequest rest = request;
    while (const auto near = take_near_batches(rest, log_end_))
        roll_and_write(*near, [](const Expected<void, IoError>&) {});
    roll_and_write(rest, std::move(done));
}

void PartitionLog::State::roll_and_write(const AppendRequest& request, runtime::IoDone<void> done) {
    if (must_roll(request)) {
        const bool is_far = request.facts.back().last_offset - log_end_ > INT32_MAX;
        begin_segment(is_far ? request.facts.front().base_offset : log_end_);
    }
    unwritten_.push_back(log_end_);
    record(request);
    seal_before_writing();
    if (is_forced(runtime_, runtime::RarePath::evicted_tail)) tail_.drop_below(log_end_);
    Payload content(request.header);
    content.append(request.batches.slice(content.size(), request.batches.size() - content.size()));
    write(std::move(content), written_of(request), std::move(done));
}

// The seal gets a new epoch, or learns of gaps, before the batch is written. After a crash,
// recovery would otherwise take that batch for damaged. An epoch needs no sync here: each change of
// the leader would delay the first records of all its partitions.
void PartitionLog::State::seal_before_writing() {
    const bool has_new_epoch = seal_.add_epochs(stored_epochs_);
    const bool has_first_gap = active().is_compacted && !seal_.seal().allows_gaps_in(active().base);
    if (!has_new_epoch && !has_first_gap) return;
    if (has_first_gap) {
        Seal seal = seal_.seal();
        seal.allow_gaps_in(active().base);
        seal_.replace(std::move(seal));
    }
    in_order([this] {
        is_exclusive_ = true;
        write_seal(SealFile::Durability::written, [this] { exclusive_over(); });
    });
}

// `then` also runs after a failure.
void PartitionLog::State::write_seal(SealFile::Durability durability, Action then) {
    if (failure_) return runtime_.executor.post(gate_.wrap(std::move(then)));
    seal_.write(durability,
                [this, then = std::move(then)](const Expected<void, IoError>& outcome) mutable {
                    if (!outcome) fail(outcome.error());
                    then();
                    check_settled();
                });
}

PartitionLog::State::Written PartitionLog::State::written_of(const AppendRequest& request) const {
    Written written;
    if (!runtime_.trace.wants(runtime::TraceLevel::state)) return written;
    std::size_t at = 0;
    for (const log::BatchFacts& facts : request.facts) {
        const ByteView batch =
            request.header.empty() ? request.batches.view().subspan(at) : request.header.view();
        written.push_back(
            {.topic = name_.topic,
             .partition = name_.index,
             .base = facts.base_offset,
             .last = facts.last_offset,
             .leader_epoch = facts.leader_epoch,
             .bytes = facts.size_bytes,
             .records =
                 load_be<std::int32_t>(batch.subspan(protocol::batch_record_count_at, 4).data()),
             .is_control = facts.is_control,
             .crc = load_be<std::uint32_t>(batch.subspan(protocol::batch_crc_at, 4).data())});
        at += facts.size_bytes;
    }
    return written;
}

bool PartitionLog::State::must_roll(const AppendRequest& request) const {
    const Segment& segment = segments_.back();
    if (request.facts.back().last_offset - segment.base > INT32_MAX) return true;
    if (segment.size_bytes == 0) return false;
    if (segment.size_bytes + request.batches.size() > config_.segment_bytes) return true;
    if (active_->is_full()) return true;
    // The file may have lost its name, and would take new records with it when it is closed.
    if (damages_.contains(segment.base)) return true;
    if (is_forced(runtime_, runtime::RarePath::early_segment_roll)) return true;

    WallTime newest;
    for (const log::BatchFacts& facts : request.facts)
        newest = std::max(newest, facts.max_timestamp);
    const auto zero = WallTime::from_milliseconds(0);
    // Records without a timestamp are deleted with the others of their segment, so these must not
    // be much older.
    if (newest < zero && segment.largest.timestamp >= zero && config_.retention.time) {
        const WallTime since = std::max(segment.largest.timestamp, segment.created_at);
        const std::int64_t age_ms = log::elapsed_ms(since, runtime_.clock.wall());
        if (age_ms > config_.retention.time->milliseconds() / 10) return true;
    }
    const bool has_times = segment.first_timestamp.value_or(WallTime()) >= zero;
    const std::int64_t waited = has_times
                                    ? log::elapsed_ms(*segment.first_timestamp, newest)
                                    : log::elapsed_ms(segment.created_at, runtime_.clock.wall());
    return waited > (config_.segment_time - jitter_).milliseconds();
}

// Updates the state in memory.
void PartitionLog::State::record(const AppendRequest& request) {
    Segment& segment = active();
    std::size_t total = 0;
    for (const log::BatchFacts& facts : request.facts) {
        CHECK(facts.base_offset >= log_end_);
        active_->add(facts, segment.size_bytes);
        if (!segment.first_timestamp) segment.first_timestamp = facts.max_timestamp;
        const bool is_thinned = lacks_records(request, total, facts);
        if (is_thinned || facts.base_offset > segment.end) {
            segment.is_compacted = true;
            cleaner_.assume_expired_below(is_thinned ? facts.last_offset + 1 : facts.base_offset);
        }
        segment.size_bytes += facts.size_bytes;
        segment.end = facts.last_offset + 1;
        log_end_ = segment.end;
        total += facts.size_bytes;
        if (const auto aborted = producers_.apply(facts)) segment.aborted.push_back(*aborted);
        follow_epoch(facts);
    }
    CHECK(total == request.batches.size(),
          "facts of {} bytes, batches of {}",
          total,
          request.batches.size());
    segment.largest = active_->largest();
    if (segment.largest.timestamp < WallTime::from_milliseconds(0))
        segment.modified_at = runtime_.clock.wall();
    tail_.append(request, config_);
}

void PartitionLog::State::write(Payload batches, Written what, runtime::IoDone<void> done) {
    if (is_exclusive_ || !pipeline_.empty()) {
        waiting_bytes_ += batches.size();
        pipeline_.emplace_back(
            [this, batches, what = std::move(what), done = std::move(done)]() mutable {
                waiting_bytes_ -= batches.size();
                if (refuse_failed(done)) return;
                write(std::move(batches), std::move(what), std::move(done));
            });
        return;
    }
    CHECK(!failure_, "the append would follow a hole");
    ++writes_in_flight_;
    active_file_->append(std::move(batches),
                         gate_.wrap([this, what = std::move(what), done = std::move(done)](
                                        Expected<void, IoError> outcome) mutable {
                             --writes_in_flight_;
                             unwritten_.pop_front();
                             if (!outcome) fail(outcome.error());
                             resume_reads();
                             for (const kinds::BatchAppended& batch : what) {
                                 if (outcome) trace::emit(runtime_.trace, batch);
                             }
                             check_settled();
                             if (writes_in_flight_ == 0 && on_written_)
                                 std::exchange(on_written_, {})();
                             done(std::move(outcome));
                         }));
}

void PartitionLog::State::resume_reads() {
    for (Action& read : std::exchange(waiting_reads_, {}))
        read();
}

void PartitionLog::State::in_order(Action action) {
    if (is_exclusive_ || !pipeline_.empty()) {
        pipeline_.push_back(std::move(action));
    } else {
        action();
    }
}

// `then` must call callbacks of users by answer(), because they may destroy the log.
void PartitionLog::State::run_exclusive(Job job,
                                        UniqueFunction<void(Expected<void, IoError>)> then) {
    is_exclusive_ = true;
    runner_.run(std::move(job),
                [this, then = std::move(then)](Expected<void, IoError> outcome) mutable {
                    if (!outcome) fail(outcome.error());
                    then(std::move(outcome));
                    exclusive_over();
                });
}

void PartitionLog::State::exclusive_over() {
    is_exclusive_ = false;
    std::deque<Action> actions = std::exchange(pipeline_, {});
    while (!actions.empty() && !is_exclusive_) {
        Action next = std::move(actions.front());
        actions.pop_front();
        next();
        // Actions that `next` added to the pipeline run before later ones.
        while (!pipeline_.empty()) {
            actions.push_front(std::move(pipeline_.back()));
            pipeline_.pop_back();
        }
    }
    pipeline_ = std::move(actions);
}

void PartitionLog::State::sync(runtime::IoDone<Offset> done) {
    CHECK(is_open_ && !is_closed_);
    if (refuse_change(done)) return;
    if (is_rebuilding_) {
        deferred_.emplace_back([this, done = std::move(done)]() mutable { sync(std::move(done)); });
        return;
    }
    const Offset upto = log_end_;
    if (rules_.sync == StorageRules::Sync::answer_unwritten)
        return answer<Offset>(std::move(done), upto);
    in_order(
        [this, upto, done = std::move(done)]() mutable { flusher_.sync(upto, std::move(done)); });
}

void PartitionLog::State::advance_log_start(Offset start) {
    if (is_incomplete() && !is_rebuilding_) return;
    CHECK(start <= log_end_, "log start {} log end {}", start, log_end_);
    // The truncation sets the log start when it ends.
    if (is_rebuilding_)
        deferred_.emplace_back([this, start] { advance_log_start(std::min(start, log_end_)); });
    if (start <= log_start_) return;
    log_start_ = start;
    epochs_.truncate_from_start(start);
    trace::emit(runtime_.trace,
                kinds::LogStartMoved{.topic = name_.topic, .partition = name_.index, .to = start});
}

// Every later call fails with `error`, and so do the syncs that are waiting. Nothing is retried:
// Linux drops the pages of a failed sync and reports success for the next one, and an append after
// a failed one would leave a hole in the file. `write` asserts it for appends, and the property
// `failed-sync-stops` checks it for syncs.
void PartitionLog::State::fail(const IoError& error) {
    if (failure_) return;
    failure_ = error;
    trace::log(runtime_.trace,
               trace::LogLevel::error,
               "storage",
               fmt::format("{}: {}; all further appends are rejected", directory_, error.text()));
    flusher_.refuse_syncs(error);
    resume_reads();
    check_settled();
    if (!report_failure_ || mover_) return;
    runtime_.executor.post(gate_.wrap([this] {
        if (!is_closed_) std::exchange(report_failure_, {})(*failure_);
    }));
}

std::vector<SegmentSummary> PartitionLog::State::summaries() const {
    std::vector<SegmentSummary> all;
    all.reserve(segments_.size());
    for (const Segment& segment : segments_)
        all.push_back(segment.summary());
    for (std::size_t i = 0; i + 1 < all.size(); ++i)
        all[i].end = all[i + 1].base;
    return all;
}

PartitionLog::PartitionLog(const runtime::Runtime& runtime,
                           std::string directory,
                           LogConfig config,
                           StorageRules rules)
    : state_(std::make_unique<State>(runtime, std::move(directory), std::move(config), rules)) {}

PartitionLog::~PartitionLog() = default;

void PartitionLog::open(OpenLog how, runtime::IoDone<Loaded> done) {
    state_->open(how, std::move(done));
}

void PartitionLog::append(const AppendRequest& request, runtime::IoDone<void> done) {
    state_->append(request, std::move(done));
}

std::optional<ReadResult> PartitionLog::read_cached(const ReadRequest& request) const {
    return state_->search_.read_cached(request);
}

void PartitionLog::read(const ReadRequest& request, runtime::IoDone<ReadResult> done) {
    state_->cleaner_.read(std::move(done), [this, request](runtime::IoDone<ReadResult> then) {
        state_->search_.read(request, std::move(then));
    });
}

void PartitionLog::sync(runtime::IoDone<Offset> done) {
    state_->sync(std::move(done));
}

void PartitionLog::offset_for_timestamp(WallTime timestamp,
                                        runtime::IoDone<std::optional<RecordPosition>> done) {
    state_->cleaner_.read(std::move(done), [this, timestamp](auto then) {
        state_->search_.offset_for_timestamp(timestamp, std::move(then));
    });
}

void PartitionLog::offset_of_max_timestamp(runtime::IoDone<std::optional<RecordPosition>> done) {
    state_->cleaner_.read(std::move(done), [this](auto then) {
        state_->search_.offset_of_max_timestamp(std::move(then));
    });
}

void PartitionLog::truncate_to(Offset end, runtime::IoDone<void> done) {
    state_->truncate_to(end, std::move(done));
}

void PartitionLog::restart_at(Offset start, runtime::IoDone<void> done) {
    state_->restart_at(start, {}, std::move(done));
}

void PartitionLog::restart_after(History history, runtime::IoDone<void> done) {
    const Offset end = history.end;
    state_->restart_at(end, std::move(history), std::move(done));
}

void PartitionLog::set_copied_end(Offset end) {
    state_->copied_end_ = end;
}

void PartitionLog::advance_log_start(Offset start) {
    state_->advance_log_start(start);
}

void PartitionLog::assign_epoch(LeaderEpoch epoch, Offset start) {
    state_->assign_epoch(epoch, start);
}

void PartitionLog::roll(runtime::IoDone<void> done) {
    state_->roll(std::move(done));
}

void PartitionLog::apply_retention(WallTime now,
                                   Offset high_watermark,
                                   runtime::IoDone<RetentionResult> done) {
    state_->apply_retention(now, high_watermark, std::move(done));
}

std::size_t PartitionLog::expire_producers(WallTime now) {
    return state_->producers_.expire(now, state_->config_.producer_expiration);
}

void PartitionLog::recovery_point_saved(Offset point) {
    state_->saved_recovery_point_ = point;
    // If the log was truncated while `point` was written, the next checkpoint can be lower.
    state_->saved_recovery_point_min_ = std::min(point, recovery_point());
}

void PartitionLog::set_config(const LogConfig& config) {
    state_->config_ = config;
}

void PartitionLog::on_failure(UniqueFunction<void(IoError)> report) {
    state_->report_failure_ = std::move(report);
}

void PartitionLog::close(runtime::IoDone<void> done) {
    state_->close(std::move(done));
}

Offset PartitionLog::log_start() const {
    return state_->log_start_;
}

Offset PartitionLog::local_start() const {
    return state_->local_start();
}

bool PartitionLog::has_aborted(Offset base) const {
    const Segment* const segment = state_->find_segment(base);
    return segment != nullptr && !segment->aborted.empty();
}

Offset PartitionLog::log_end() const {
    return state_->log_end_;
}

Offset PartitionLog::synced_end() const {
    return state_->synced_end_;
}

// The result stays below the records whose epochs are not saved. Recovery does not scan below it,
// so after a crash these records would count as those of the previous epoch (epochs_changed).
Offset PartitionLog::recovery_point() const {
    const Offset point = std::min(state_->recovery_point_, state_->unsaved_epochs_);
    CHECK(state_->saved_epoch_changes_ == state_->epoch_changes_ ||
              point <= state_->last_epoch_change_,
          "recovery would not find an epoch");
    return point;
}

Offset PartitionLog::flushed_end() const {
    return std::min(state_->flushed_end_, recovery_point());
}

const log::EpochCache& PartitionLog::epochs() const {
    return state_->epochs_;
}

const log::ProducerState& PartitionLog::producers() const {
    return state_->producers_;
}

std::uint64_t PartitionLog::size_bytes() const {
    std::uint64_t total = 0;
    for (const SegmentSummary& segment : state_->summaries())
        total += segment.size_bytes;
    return total;
}

std::vector<SegmentSummary> PartitionLog::segments() const {
    return state_->summaries();
}

const std::optional<IoError>& PartitionLog::failure() const {
    return state_->failure_;
}

const std::string& PartitionLog::directory() const {
    return state_->directory_;
}

const LogConfig& PartitionLog::config() const {
    return state_->config_;
}

}  // namespace glasslog::storage
