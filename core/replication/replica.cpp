#include "core/replication/replica.hpp"

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"
#include "core/protocol/batch/batch_builder.hpp"
#include "core/protocol/batch/batch_validation.hpp"
#include "core/replication/assigned_append.hpp"
#include "core/replication/log_settings.hpp"
#include "core/replication/partition/isr.hpp"
#include "core/replication/partition/next_request.hpp"
#include "core/replication/replica_observer.hpp"
#include "core/replication/tiered/remote_log.hpp"
#include "core/trace/limits.hpp"
#include "core/trace/log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

namespace glasslog::replication {

namespace {

// Kafka's default of request.timeout.ms. The coordinator sends the marker again afterwards.
constexpr Duration marker_timeout = Duration::seconds(30);

// Even a DeleteRecords without a timeout has this time to save the log start.
constexpr Duration save_grace = Duration::milliseconds(500);

AppendResult refused(WireError error, Offset log_start = no_offset) {
    AppendResult result;
    result.error = error;
    result.log_start = log_start;
    return result;
}

AppendResult refused(protocol::BatchRefusal refusal, Offset log_start) {
    AppendResult result = refused(refusal.code, refusal.tells_log_start ? log_start : no_offset);
    result.message = std::move(refusal.message);
    for (protocol::RecordRefusal& record : refusal.records)
        result.record_errors.push_back({record.index, std::move(record.message)});
    return result;
}

void report_lost_end(runtime::Trace& sink, const storage::PartitionLog& log, Offset committed_end) {
    ++sink.damage_counters().torn_count;
    trace::log(sink,
               trace::LogLevel::warning,
               "replication",
               fmt::format("{} ends at offset {}, but was committed up to {}: the machine has lost "
                           "power, or the files are outdated",
                           log.directory(),
                           log.log_end(),
                           committed_end));
}

void report_new_copy(runtime::Trace& sink, const storage::PartitionLog& log, NodeId follower) {
    trace::log(sink,
               trace::LogLevel::info,
               "replication",
               fmt::format("broker {} may have missed tombstones or markers that have expired in "
                           "{}, and copies the log again",
                           follower,
                           log.directory()));
}

}  // namespace

// The key is a version and a type, the value a version and the coordinator epoch.
Bytes marker_batch(const Marker& marker, WallTime now) {
    std::array<std::uint8_t, 4> key{};
    std::array<std::uint8_t, 6> value{};
    store_be<std::int16_t>(&key[2], static_cast<std::int16_t>(marker.end.kind));
    store_be<std::int32_t>(&value[2], marker.end.coordinator_epoch);
    return protocol::single_record_batch(
        {.is_transactional = true,
         .is_control = true,
         .producer_id = marker.producer_id,
         .producer_epoch = marker.producer_epoch},
        {.timestamp = now.milliseconds(), .key = ByteView(key), .value = ByteView(value)});
}

// -------------------------------------------------------------------- opening, failing and closing

Replica::Replica(const runtime::Runtime& runtime, ReplicaListener& listener, ReplicaSetup setup)
    : runtime_(runtime),
      listener_(listener),
      observer_(setup.options.observer),
      setup_(std::move(setup)),
      log_(runtime,
           setup_.path,
           log_config(setup_.settings, setup_.options),
           setup_.options.storage_rules) {}

Replica::~Replica() {
    if (observer_ != nullptr) observer_->on_gone(*this);
}

void Replica::set_directory(std::size_t directory, std::string path) {
    place_ = {directory, directory};
    if (path != log_.directory()) log_.set_directory(std::move(path));
}

void Replica::open(UniqueFunction<void()> done) {
    opened_ = std::move(done);
    log_.open(setup_.how, gate_.wrap([this](Expected<storage::Loaded, IoError> loaded) {
        opened(std::move(loaded));
    }));
}

void Replica::opened(Expected<storage::Loaded, IoError> loaded) {
    if (!loaded) {
        fail_to_open(loaded.error());
    } else {
        log_.on_failure([this](const IoError& error) { fail(error); });
        log_.on_damage([this] { log_damaged(); });
        if (setup_.high_watermark > log_.log_end() && !log_.is_incomplete())
            report_lost_end(runtime_.trace, log_, *setup_.high_watermark);
        saved_log_start_ = log_.log_start();
        load_machine();
        if (log_.damage()) listener_.on_damage(*this);
    }
    release_waiting();
    if (opened_) std::exchange(opened_, {})();
}

void Replica::load_machine() {
    const Offset start = log_.log_start();
    // Only committed records leave the disk, so the high watermark is at least the local start.
    OpenedLog log{
        .log_start = start,
        .log_end = log_.log_end(),
        .synced_end = log_.synced_end(),
        .high_watermark = std::max(setup_.high_watermark.value_or(start), log_.local_start()),
        .epochs = log_.epochs(),
        .producers = log_.producers()};
    partition_.emplace(std::move(log),
                       partition_config(setup_.settings, setup_.options.replica_lag_max),
                       setup_.options.rules);
    is_incomplete_ = log_.is_incomplete();
    if (observer_ != nullptr) observer_->on_recovered(*this);
    if (is_incomplete_) return;
    report_local_start();
    if (setup_.high_watermark > log_.log_end() || setup_.how.log_start > start ||
        setup_.how.clean_end > log_.clean_end()) {
        lower_saved_high_watermark();
    } else {
        take_due_role();
    }
}

// Recovery has ended below the checkpoint. If the log were refilled first, a second crash would
// commit the new records (see truncate). The test `ARecoveredLogLowersTheSavedHighWatermarkFirst`
// checks it. The saved log start is too high if recovery has completed a restart below it.
void Replica::lower_saved_high_watermark() {
    save_lowered(log_.log_end(), setup_.how.log_start > log_.log_start(), [this] {
        save_clean_end(setup_.how.clean_end, [this] {
            cut_at_.reset();
            setup_.high_watermark = state()->high_watermark;
            if (may_change_role()) take_due_role();
        });
    });
}

// Saves at most `end` as the high watermark, and then as the log start if `lowers_start` is set.
void Replica::save_lowered(Offset end, bool lowers_start, UniqueFunction<void()> done) {
    cut_at_ = end;
    auto save_start = [this, lowers_start, done = std::move(done)]() mutable {
        if (!lowers_start) return done();
        listener_.save_checkpoint(*this,
                                  storage::CheckpointKind::log_start,
                                  gate_.wrap(std::move(done)));
    };
    listener_.save_checkpoint(*this,
                              storage::CheckpointKind::high_watermark,
                              gate_.wrap(std::move(save_start)));
}

void Replica::open_then(UniqueFunction<void()> next) {
    opened_ = [first = std::move(opened_), second = std::move(next)]() mutable {
        first();
        second();
    };
}

bool Replica::when_open(UniqueFunction<void()> ready) {
    if (waiting_for_log_.size() >= setup_.options.waiting_for_log_max) return false;
    waiting_for_log_.push_back(std::move(ready));
    return true;
}

void Replica::release_waiting() {
    for (auto& ready : std::exchange(waiting_for_log_, {}))
        ready();
}

void Replica::close(UniqueFunction<void(bool is_clean)> done) {
    CHECK(!is_stepping_, "closed by one of its own answers");
    is_closing_ = true;
    for (runtime::Timer& timer : timers_)
        timer.cancel();
    resign();
    release_waiting();
    for (auto& [token, answer] : std::exchange(by_time_, {}))
        answer({.error = WireError::not_leader_or_follower});
    for (auto& [token, answer] : std::exchange(deletes_, {}))
        answer({.error = WireError::not_leader_or_follower});
    for (auto& [ticket, answer] : std::exchange(reads_, {}))
        answer(Unexpected{IoError{.code = IoCode::closed, .subject = log_.directory()}});
    for (auto& [ticket, answer] : std::exchange(scrubs_, {}))
        answer(Unexpected{IoError{.code = IoCode::closed, .subject = log_.directory()}});
    if (!partition_) {  // the log could not be opened
        runtime_.executor.post(gate_.wrap([done = std::move(done)]() mutable { done(false); }));
        return;
    }
    log_.close(gate_.wrap([this, done = std::move(done)](Expected<void, IoError> closed) mutable {
        if (closed) recovery_point_ = log_.log_end();
        // If the seal is damaged next, only the checkpoint shows that records are missing.
        if (closed && log_.is_incomplete()) {
            const Offset expected = std::min(setup_.how.recovery_point, log_.damage()->end);
            recovery_point_ = std::max(log_.log_end(), expected);
        }
        done(closed && !has_failed_);
    }));
}

// ------------------------------------------------------------------------- steps and their effects

void Replica::run(Input&& input) {
    if (is_stepping_) {
        inputs_.push_back(std::move(input));
        return;
    }
    is_stepping_ = true;
    execute(step(input.event), input);
    run_waiting();
}

void Replica::execute_later(Effects effects, Input input) {
    later_.push_back({std::move(effects), std::move(input)});
    if (!std::exchange(is_stepping_, true)) run_waiting();
}

// Executes the steps that were made during this one, and then the events that arrived. In the other
// order, a batch with a later offset could reach the log first. `PartitionLog::append` asserts it.
void Replica::run_waiting() {
    while (!inputs_.empty() || !later_.empty()) {
        if (!later_.empty()) {
            Later next = std::move(later_.front());
            later_.pop_front();
            execute(next.effects, next.input);
            continue;
        }
        Input next = std::move(inputs_.front());
        inputs_.pop_front();
        execute(step(next.event), next);
    }
    is_stepping_ = false;
}

Effects Replica::step(const Event& event) {
    const Instant now = runtime_.clock.now();
    const StepObserver& observe = setup_.options.on_step;
    if (!observe && observer_ == nullptr) return partition_->step(now, event);
    const Mark before = mark(partition_->state());
    Effects effects = partition_->step(now, event);
    if (observe) observe(setup_.name.topic, setup_.name.index, before, partition_->state());
    if (observer_ == nullptr) return effects;
    if (std::holds_alternative<Truncated>(event)) {
        observer_->on_recovered(*this);
    } else {
        observer_->on_step(*this);
    }
    return effects;
}

// These effects are not executed, but the first step after recovery finds the last stable offset.
Effects Replica::step_question(const Event& event) {
    Effects effects = step(event);
    trace_stable_end(effects);
    return effects;
}

// Asks a question that the machine answers within its step, also while effects of another are
// executed.
template <typename T>
T Replica::ask(const Event& event) {
    if (!partition_) return T{.error = WireError::kafka_storage_error};
    const Effects effects = step_question(event);
    CHECK(effects.reply.size() == 1);
    if (effects.advance_log_start) log_.advance_log_start(*effects.advance_log_start);
    return std::get<T>(effects.reply.front().reply);
}

// All calls on the log come before the first callback. A callback may read at once, and the machine
// would allow it a range that the log does not know yet.
void Replica::execute(const Effects& effects, Input& input) {
    if (effects.truncate) truncate(*effects.truncate);
    if (effects.assign_epoch) {
        log_.assign_epoch(effects.assign_epoch->epoch, effects.assign_epoch->start);
    }
    if (effects.append) append_to_log(*effects.append, input);
    if (effects.append_replicated) append_replicated(input);
    if (effects.sync && !is_closing_) sync_log();  // close() syncs the log itself
    if (effects.advance_log_start) log_.advance_log_start(*effects.advance_log_start);
    save_log_start_if_due();
    trace_step(effects);
    trace_transactions(effects, input);
    trace_stable_end(effects);
    report_changes(effects);
    for (const WakeAt& alarm : effects.wake_at)
        wake_at(alarm);
    for (const Notify& notify : effects.notify)
        listener_.on_notify(notify);
    for (const Reply& reply : effects.reply)
        answer(reply, input);
    if (input.done) std::exchange(input.done, {})();
}

void Replica::sync_log() {
    log_.sync(machine_gate_.wrap([this](Expected<Offset, IoError> synced) {
        if (!synced) return fail(synced.error());
        run({Synced{*synced}});
    }));
}

void Replica::report_changes(const Effects& effects) {
    if (effects.alter_isr) listener_.on_alter_isr(*this, *effects.alter_isr);
    const State& state = partition_->state();
    const Readable readable{copyable_end(state),
                            state.high_watermark,
                            state.log_start,
                            state.leader_epoch,
                            state.role};
    if (std::exchange(readable_, readable) != readable) listener_.on_readable(*this);
    if (effects.is_isr_changed) listener_.on_reconfigured(*this);
    // A follower can fetch again when its log has written or synced all records.
    const bool can_fetch = may_fetch(state);
    const bool can_fetch_again = !std::exchange(can_fetch_, can_fetch) && can_fetch;
    if (effects.follows || state.role == Role::none || can_fetch_again)
        listener_.on_following(*this);
}

void Replica::wake_at(const WakeAt& alarm) {
    if (is_closing_) return;
    const Timer timer = alarm.timer;
    timers_.at(static_cast<std::size_t>(timer)) =
        runtime_.executor.at(alarm.when, gate_.wrap([this, timer] { run({TimerFired{timer}}); }));
}

void Replica::answer(const Reply& reply, const Input& input) {
    const auto* deleted = std::get_if<DeleteRecordsReply>(&reply.reply);
    if (deleted == nullptr) return answer_produce(reply, input);
    auto respond = [this, token = reply.token, result = *deleted] {
        if (auto waiting = deletes_.extract(token)) waiting.mapped()(result);
    };
    // Where every record is synced, a crash must not undo an acknowledged deletion either.
    if (setup_.settings.flush_messages != 1 || deleted->error != WireError::none) return respond();
    listener_.save_checkpoint(*this, storage::CheckpointKind::log_start, gate_.wrap(respond));
}

// ----------------------------------------------------------------------------- appends of a leader

void Replica::append(AppendRequest request, Answer<AppendResult> done) {
    const Bytes records = request.records.flatten();
    const auto refuse = [&](AppendResult result) {
        result.leader_epoch = leader_epoch();
        runtime_.executor.post(
            gate_.wrap([done = std::move(done), result = std::move(result)]() mutable {
                done(std::move(result));
            }));
    };
    auto format = protocol::check_produced_format(records.view(), request.version);
    if (!format) return refuse(refused(std::move(format).error(), no_offset));
    if (const WireError error = error_before_batch(request); error != WireError::none) {
        return refuse(refused(error));
    }
    if (auto why = disk_refusal(DiskWriter::leader, records.size()))
        return refuse({.error = WireError::kafka_storage_error, .message = std::move(why)});
    const WallTime now = runtime_.clock.wall();
    const Offset log_start = partition_->state().log_start;
    const protocol::BatchRules rules = batch_rules(setup_.settings, now);
    auto checked = protocol::check_produced_batch(*format, rules);
    if (!checked) return refuse(refused(std::move(checked).error(), log_start));

    Bytes batch = records.slice(0, format->size());
    const protocol::Compression present = *format->compression();
    const protocol::Compression wanted = wanted_codec(setup_.settings, present);
    if (checked->needs_rebuild || wanted != present) {
        auto fresh = protocol::rebuilt(*format, wanted, rules.decompressed_bytes_max);
        if (!fresh) return refuse(refused(WireError::unknown_server_error, log_start));
        batch = *std::move(fresh);
        request.frame_bytes = 0;
    }
    if (const WireError error = size_error(batch.size(), setup_.settings); error != WireError::none)
        return refuse(refused(error));
    auto facts = log::read_facts(batch.view());
    if (!facts) return refuse(refused(WireError::corrupt_message));
    facts->max_timestamp = WallTime::from_milliseconds(checked->max_timestamp);
    facts->appended_at = now;

    const RequestToken token(++last_token_);
    const bool is_log_time = checked->timestamp_type == protocol::TimestampType::log_append_time;
    produces_.push_back({token, is_log_time ? now : WallTime(), std::move(done)});
    run({.event = Produce{.token = token,
                          .facts = *facts,
                          .acks = request.acks,
                          .timeout = request.timeout,
                          .guard = request.guard,
                          .tenant = std::move(request.tenant)},
         .batch = std::move(batch),
         .assignment = {.timestamp_type = checked->timestamp_type,
                        .max_timestamp = checked->max_timestamp},
         .frame_bytes = request.frame_bytes});
}

WireError Replica::error_before_batch(const AppendRequest& request) const {
    if (request.acks < -1 || request.acks > 1) return WireError::invalid_required_acks;
    if (!partition_ || has_failed_) return WireError::kafka_storage_error;
    if (inputs_.size() >= setup_.options.waiting_inputs_max) return WireError::request_timed_out;
    const State& state = partition_->state();
    if (state.role != Role::leader) return WireError::not_leader_or_follower;
    if (request.acks == -1 && !has_enough_replicas(state)) return WireError::not_enough_replicas;
    return WireError::none;
}

Expected<Offset, WireError> Replica::propose(const Bytes& batch) {
    if (!partition_ || has_failed_ || disk_refusal(DiskWriter::leader, batch.size()))
        return Unexpected{WireError::kafka_storage_error};
    if (const WireError error = size_error(batch.size(), setup_.settings); error != WireError::none)
        return Unexpected{error};
    auto facts = log::read_facts(batch.view());
    CHECK(facts.has_value() && facts->base_offset == Offset(0), "encoded by a coordinator");
    facts->appended_at = runtime_.clock.wall();
    const protocol::BatchView view = *protocol::BatchView::read(batch.view());
    const RequestToken token(++last_token_);
    Input input{.event = Produce{.token = token,
                                 .facts = *facts,
                                 .timeout = Duration::max(),
                                 .writer = log::Writer::coordinator},
                .batch = batch,
                .assignment = {.timestamp_type = view.timestamp_type(),
                               .max_timestamp = facts->max_timestamp.milliseconds()}};
    Effects effects = step(input.event);
    if (!effects.append) {
        const auto& reply = std::get<ProduceReply>(effects.reply.at(0).reply);
        return Unexpected{reply.error};
    }
    const Offset base = effects.append->base_offset;
    produces_.push_back({token, {}, [](const AppendResult&) {}});
    execute_later(std::move(effects), std::move(input));
    return base;
}

VerifyReply Replica::verify(const Verify& event) {
    if (!partition_) return {.error = WireError::kafka_storage_error};
    return std::get<VerifyReply>(step_question(event).reply.at(0).reply);
}

void Replica::append_marker(const Marker& marker, Answer<AppendResult> done) {
    if (!partition_) return done({.error = WireError::kafka_storage_error});
    const WallTime now = runtime_.clock.wall();
    Bytes batch = marker_batch(marker, now);
    log::BatchFacts facts = *log::read_facts(batch.view());
    facts.appended_at = now;
    const RequestToken token(++last_token_);
    produces_.push_back({token, {}, std::move(done)});
    run({.event = Produce{.token = token,
                          .facts = facts,
                          .timeout = marker_timeout,
                          .writer = marker.writer},
         .batch = std::move(batch),
         .assignment = {.max_timestamp = now.milliseconds()}});
}

void Replica::append_to_log(const Append& append, const Input& input) {
    const Produce& produce = std::get<Produce>(input.event);
    protocol::BatchAssignment assignment = input.assignment;
    assignment.base_offset = append.base_offset;
    assignment.leader_epoch = append.leader_epoch;
    storage::AppendRequest request = assigned_append(input.batch, assignment, input.frame_bytes);
    log::BatchFacts facts = produce.facts;
    facts.base_offset = append.base_offset;
    facts.last_offset = append.base_offset + produce.facts.last_offset.value();
    facts.leader_epoch = append.leader_epoch;
    const Offset upto = facts.last_offset + 1;
    const State& state = partition_->state();
    trace::note_use(runtime_,
                    trace::Limit::producers,
                    {state.admission.writer_count(), state.led_producers().active_max()});
    if (observer_ != nullptr)
        observer_->on_append(
            *this,
            request.header.empty()
                ? request.batches
                : protocol::assigned_copy(*protocol::BatchView::read(input.batch.view()),
                                          assignment));
    request.facts = {&facts, 1};
    log_.append(request, gate_.wrap([this, upto](Expected<void, IoError> written) {
        if (!written) return fail(written.error());
        run({Appended{upto}});
    }));
}

void Replica::answer_produce(const Reply& reply, const Input& input) {
    const auto at = std::find_if(produces_.begin(), produces_.end(), [&](const auto& waiting) {
        return waiting.token == reply.token;
    });
    CHECK(at != produces_.end(), "produce {} was answered before", reply.token);
    WaitingProduce waiting = std::move(*at);
    produces_.erase(at);
    AppendResult result = append_result(waiting, std::get<ProduceReply>(reply.reply));
    // During the step of a Produce, append() has not returned yet.
    const bool is_in_call = std::holds_alternative<Produce>(input.event);
    if (std::get<ProduceReply>(reply.reply).is_crowded) {
        trace::note_hit(runtime_, trace::Limit::producers, std::get<Produce>(input.event).tenant);
        result.message = "this user has too many new producers; reuse them";
    }
    if (!is_in_call) return waiting.done(std::move(result));
    runtime_.executor.post(
        gate_.wrap([done = std::move(waiting.done), result = std::move(result)]() mutable {
            done(std::move(result));
        }));
}

AppendResult Replica::append_result(const WaitingProduce& waiting,
                                    const ProduceReply& reply) const {
    AppendResult result;
    result.error = reply.error;
    result.base_offset = reply.base_offset;
    result.log_start = reply.log_start;
    result.leader_epoch = leader_epoch();
    if (reply.error != WireError::none) return result;
    // A duplicate returns the time of the stored batch.
    const bool is_duplicate = reply.append_time != WallTime();
    result.log_append_time = is_duplicate ? reply.append_time : waiting.append_time;
    return result;
}

// ----------------------------------------------------------- appends and truncations of a follower

void Replica::replicate(Replicated replicated, Bytes batches, UniqueFunction<void()> done) {
    run({.event = std::move(replicated), .batch = std::move(batches), .done = std::move(done)});
}

void Replica::append_replicated(Input& input) {
    const auto& batches = std::get<Replicated>(input.event).batches;
    const Offset upto = batches.back().last_offset + 1;
    if (observer_ != nullptr) observer_->on_append(*this, input.batch);
    // kept_bytes keeps these batches out of the tail cache, where each small one would hold a whole
    // response in memory.
    log_.append({.batches = input.batch, .facts = batches, .kept_bytes = INT32_MAX},
                gate_.wrap([this, upto, done = std::move(input.done)](
                               Expected<void, IoError> written) mutable {
                    if (written) {
                        run({Appended{upto}});
                    } else {
                        fail(written.error());
                    }
                    done();
                }));
}

void Replica::diverged(const Diverged& event) {
    run({event});
}

void Replica::leader_range(const LeaderRange& event) {
    run({event});
}

// ------------------------------------------------------------------------------------------- reads

// A Fetch of a follower can also commit records and change the ISR.
FetchReply Replica::fetch(const Fetch& event) {
    // A follower that has left the ISR, or whose disk has stalled, may get no more records. Its
    // consumers would wait here for ever, without an error that leads them to the leader.
    const bool is_consumer = !event.reader.is_follower() && !event.reader.is_tool();
    const auto is_behind = [this] {
        return (partition_ && !is_member(state()->isr, setup_.options.node)) ||
               disk_refusal(DiskWriter::follower, 0);
    };
    if (is_consumer && (is_outdated() || (!is_leader() && is_behind())))
        return {.error = WireError::not_leader_or_follower};
    if (!event.reader.is_follower() || !partition_) return ask<FetchReply>(event);
    Fetch informed = event;
    informed.expiry = log_.expiry();
    informed.is_log_intact = !log_.damage() && runtime_.clock.now() < intact_until_;
    Effects effects = step(informed);
    const FetchReply reply = std::get<FetchReply>(effects.reply.at(0).reply);
    effects.reply.erase(effects.reply.begin());
    if (reply.diverging && reply.diverging->end == Offset(0) && event.offset < informed.expiry.end)
        report_new_copy(runtime_.trace, log_, event.reader.node);
    if (reply.error == WireError::offset_not_available && !informed.is_log_intact)
        scrub_compacted();
    // A running pass does not know of this follower, and would make it begin again.
    if (effects.has_begun_copy && event.offset < log_.clean_end()) log_.cancel_compaction();
    execute_later(std::move(effects), {event});
    return reply;
}

void Replica::watch(const Watch& event) {
    if (partition_) return run({event});
    listener_.on_notify({event.token, 0, true});
}

void Replica::unwatch(RequestToken token) {
    if (partition_) run({Unwatch{token}});
}

EndOfEpochReply Replica::end_of_epoch(const EpochRequest& request) {
    return ask<EndOfEpochReply>(EndOfEpoch{.token = RequestToken(++last_token_),
                                           .current_leader_epoch = request.current_leader_epoch,
                                           .epoch = request.epoch});
}

void Replica::list_offset(ListOffset event, Answer<ListOffsetReply> done) {
    if (!partition_) return done({.error = WireError::kafka_storage_error});
    // Retention reports the new log start only after the disk has done its work, but reads below it
    // fail at once. Suppose that it moves from 13 to 23. A consumer whose Fetch at 22 is out of
    // range would be sent back to 13. The property `consumed-in-order` checks it.
    const Offset log_start = std::min(log_.log_start(), state()->high_watermark);
    if (state()->role == Role::leader && log_start > state()->log_start)
        run({LogStartMoved{log_start}});
    event.token = RequestToken(++last_token_);
    const Effects effects = step_question(event);
    if (!effects.reply_by_time) return done(std::get<ListOffsetReply>(effects.reply.at(0).reply));
    by_time_.emplace(event.token, std::move(done));
    search_by_time(*effects.reply_by_time);
}

void Replica::search_by_time(const ReplyByTime& question) {
    using Found = std::optional<storage::RecordPosition>;
    auto done = gate_.wrap([this, question](Expected<Found, IoError> found) {
        ListOffsetReply reply;
        if (!found) {
            reply.error = WireError::kafka_storage_error;
        } else if (*found && (*found)->offset < question.upto) {
            reply.timestamp = (*found)->timestamp.milliseconds();
            reply.offset = (*found)->offset;
            reply.leader_epoch = (*found)->leader_epoch;
        }
        auto waiting = by_time_.extract(question.token);
        if (!waiting.empty()) waiting.mapped()(reply);
    });
    if (question.timestamp < 0) {
        log_.offset_of_max_timestamp(std::move(done));
    } else {
        log_.offset_for_timestamp(WallTime::from_milliseconds(question.timestamp), std::move(done));
    }
}

std::optional<storage::ReadResult> Replica::read_cached(const storage::ReadRequest& request) const {
    return log_.read_cached(request);
}

void Replica::read(const storage::ReadRequest& request, runtime::IoDone<storage::ReadResult> done) {
    const std::uint64_t ticket = ++last_token_;
    reads_.emplace(ticket, std::move(done));
    log_.read(request, gate_.wrap([this, ticket](Expected<storage::ReadResult, IoError> result) {
        if (!result) note_read_error(result.error());
        auto waiting = reads_.extract(ticket);
        if (!waiting.empty()) waiting.mapped()(std::move(result));
    }));
}

log::AbortedSearch Replica::find_aborted(const storage::ReadRequest& request) const {
    return log_.find_aborted(request);
}

// ---------------------------------------------------------------------------- deleting old records

void Replica::delete_records(Offset offset, Duration timeout, Answer<DeleteRecordsReply> done) {
    if (!partition_) return done({.error = WireError::kafka_storage_error});
    const RequestToken token(++last_token_);
    if (setup_.settings.flush_messages == 1) {
        // The machine's timeout does not cover the checkpoint for which answer() waits.
        auto expire = [this, token] {
            if (auto waiting = deletes_.extract(token))
                waiting.mapped()({.error = WireError::request_timed_out});
        };
        const Instant deadline = runtime_.clock.now() + std::max(timeout, Duration()) + save_grace;
        done = [timer = runtime_.executor.at(deadline, gate_.wrap(expire)),
                respond = std::move(done)](const DeleteRecordsReply& reply) mutable {
            respond(reply);
        };
    }
    deletes_.emplace(token, std::move(done));
    run({DeleteRecords{token, offset, timeout}});
}

namespace {

// A follower keeps its last record until its leader has compared it. Suppose that an unclean
// election has replaced 0 to 6. With an empty log at 7, this replica could join the ISR without the
// new records below 7. Without a leader, that election may still come. The scenarios
// `retention-before-comparison` and `retention-without-a-leader` check it.
Offset retention_limit(const State& state) {
    const bool is_uncompared = state.role == Role::follower &&
                               state.leader_log_start == no_offset &&
                               state.log_start < state.log_end;
    return is_uncompared ? std::min(state.high_watermark, state.log_end - 1) : state.high_watermark;
}

// True if the store may lack offsets between the saved log start and a segment that stays. They are
// in uncopied segments below the log start, or a restart has skipped them.
bool must_save_log_start(const State& state, const storage::PartitionLog& log) {
    return std::ranges::any_of(log.segments(), [&](const storage::SegmentSummary& one) {
        if (one.size_bytes == 0 || one.base > state.log_start) return false;
        return one.base > Offset(0) || (one.end > state.copied_end && one.end <= state.log_start);
    });
}

}  // namespace

// Retention stops at the high watermark. Followers may not have fetched the records above it, and
// would skip them if the leader deleted them. `move_log_start` asserts it.
void Replica::apply_retention(WallTime now, UniqueFunction<void()> done) {
    if (!partition_ || has_failed_ || is_incomplete_) return done();
    if (!setup_.settings.is_tiered || !must_save_log_start(*state(), log_))
        return delete_expired(now, retention_limit(*state()), std::move(done));
    // Suppose that the store has 0 to 5, and that the segments up to 13 go with a log start of 14.
    // If a crash brought the old start back, consumers would get stuck at 6. The scenarios
    // `hole-between-the-tiers` and `offloaded-after-a-restart` check it.
    auto saved = [this, now, start = state()->log_start] {
        if (is_closing_ || has_failed_) return;
        const Offset limit = retention_limit(*state());
        delete_expired(now, state()->log_start == start ? limit : std::min(limit, start), [] {});
    };
    listener_.save_checkpoint(*this,
                              storage::CheckpointKind::log_start,
                              gate_.wrap(std::move(saved)));
    // The pass goes on, so that its replicas share a checkpoint, and the removal of this one cannot
    // stall it. The next pass visits this replica again.
    done();
}

void Replica::delete_expired(WallTime now, Offset limit, UniqueFunction<void()> done) {
    using Result = Expected<storage::RetentionResult, IoError>;
    auto deleted = [this, done = std::move(done)](Result result) mutable {
        if (!result) {
            fail(result.error());
        } else {
            run({LogStartMoved{result->log_start}});
            if (setup_.settings.is_tiered) report_local_start();
        }
        done();
    };
    log_.apply_retention(now, limit, gate_.wrap(std::move(deleted)));
}

void Replica::expire_producers(WallTime now) {
    if (!partition_) return;
    ignore(log_.expire_producers(now), "the machine removes the same producers");
    run({ExpireProducers{now, setup_.options.producer_expiration}});
}

void Replica::advance_log_start(Offset to) {
    to = std::min(to, state()->high_watermark);
    log_.advance_log_start(to);
    run({LogStartMoved{to}});
}

// ---------------------------------------------------------------------------------- tiered storage

Lineage Replica::lineage() const {
    return {state()->epochs, state()->log_start, state()->log_end};
}

// Local retention may delete only what the store has without a hole, from the local start on. If
// the segment at 10 is missing, a copy of the one at 20 must not release either of them.
void Replica::set_copies(const Chain& chain) {
    CHECK(!state()->is_truncating, "the chain may match records that are being removed");
    CHECK(chain.whole_end <= state()->log_end, "the chain is of another history");
    if (observer_ != nullptr) observer_->on_copies(*this, chain);
    log_.set_copied_end(chain.covered_from(log_.local_start()));
    run({Tiered{log_.local_start(), chain.whole_end}});
    // The store may have what a log without its seal has missed. At this time, nothing is too old.
    if (log_.damage() && log_.segments().front().size_bytes == 0) apply_retention({}, [] {});
}

void Replica::start_from_store(const Requested& requested, storage::History history) {
    if (!setup_.settings.is_tiered) return;
    // The next response of the leader corrects this log start.
    history.log_start = state()->log_start;
    const Offset end = history.end;
    CHECK(!is_stepping_, "a queued step would restart the log without its history");
    history_ = std::move(history);
    run({MovedToStore{requested, end}});
    history_.reset();
}

// Called when the local start or remote.storage.enable may have changed.
void Replica::report_local_start() {
    if (!partition_ || state()->is_truncating || is_incomplete_) return;
    if (setup_.settings.is_tiered) return run({Tiered{log_.local_start(), state()->copied_end}});
    // Without tiering, the copies may be deleted (RemoteTasks::next_to_delete). So they release no
    // further local segment, and the log start moves past the records that only the store has.
    log_.set_copied_end(Offset(0));
    if (state()->local_start > Offset(0) || state()->copied_end > Offset(0))
        run({Tiered{Offset(0), Offset(0)}});
    if (has_remote_part()) advance_log_start(log_.local_start());
}

// ------------------------------------------------------------------- moves between log directories

void Replica::want_directory(std::size_t directory) {
    place_.wanted = directory;
    log_.cancel_move();
}

void Replica::move(const storage::MovePlan& plan, runtime::IoDone<void> done) {
    auto moved = [this, target = plan.target, done = std::move(done)](
                     Expected<void, IoError> outcome) mutable {
        if (log_.directory() == target) place_.directory = *place_.future;
        done(std::move(outcome));
        if (log_.failure()) fail(*log_.failure());
    };
    log_.move(plan, gate_.wrap(std::move(moved)));
}

}  // namespace glasslog::replication
