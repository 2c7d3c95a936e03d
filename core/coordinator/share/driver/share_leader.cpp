#include "core/coordinator/share/driver/share_leader.hpp"

#include "core/config/settings/share_groups.hpp"
#include "core/coordinator/group/machine/group_settings.hpp"
#include "core/coordinator/share/machine/log_read.hpp"
#include "core/replication/replica_manager.hpp"
#include "core/trace/kinds/group.hpp"
#include "core/trace/log.hpp"
#include "core/trace/marks.hpp"

namespace glasslog::coordinator::share {
namespace {

using protocol::IsolationLevel;
using protocol::WireError;

constexpr Duration letter_backoff = Duration::milliseconds(250);

// Converts an error of the share coordinator to one that a member can act on. After
// NOT_LEADER_OR_FOLLOWER, a member reads the metadata and tries again.
WireError error_for_members(WireError error) {
    if (error == WireError::unknown_topic_or_partition) return error;
    const bool is_temporary = error == WireError::fenced_leader_epoch ||
                              error == WireError::fenced_state_epoch ||
                              error == WireError::coordinator_not_available;
    return is_temporary ? WireError::not_leader_or_follower : WireError::unknown_server_error;
}

void count_change(const runtime::Runtime& here, const SharePartition::Change& change) {
    using enum runtime::Counter;
    const auto& [range, record] = change;
    const auto add = [&, amount = range.count()](runtime::Counter to) {
        runtime::count(here, to, amount);
    };
    // Markers and gaps are archived without having been delivered.
    if (record.delivery.count == 0) return;
    if (record.delivery.state == RecordState::acquired) add(acquired_records);
    if (record.delivery.state == RecordState::acknowledged) add(accepted_records);
    if (record.delivery.state == RecordState::available) add(released_records);
    if (record.delivery.state == RecordState::archived) add(archived_records);
}

}  // namespace

ShareSettings ShareSettings::of(const metadata::Image& image,
                                const std::string& group,
                                const Options& options) {
    const GroupSettings own(image, group);
    const ShareOptions& usual = options.share;
    const bool is_committed = own.reads_committed(usual.reads_committed);
    return {{own.time(settings::group_share_record_lock_duration, usual.lock_duration),
             own.number(settings::group_share_delivery_count_limit, usual.delivery_count_max),
             own.number(settings::group_share_partition_max_record_locks, usual.lock_count_max),
             options.rules.share,
             !dead_letter_topic(image, group).empty()},
            is_committed ? IsolationLevel::read_committed : IsolationLevel::read_uncommitted,
            own.get(settings::share_renew_acknowledge_enable)};
}

// ----------------------------------------------------------------------------------------- loading

ShareLeader::ShareLeader(Surroundings& surroundings, ShareKey key, LeaderEpoch epoch)
    : surroundings_(surroundings), key_(std::move(key)), epoch_(epoch) {
    surroundings_.channel.send({StateRequest::Kind::read, key_, -1, epoch_},
                               gate_.wrap([this](const StateResult& result) {
                                   if (error_ != WireError::none) return;
                                   if (result.error != WireError::none)
                                       return fail(error_for_members(result.error));
                                   state_epoch_ = result.state_epoch;
                                   result.progress.start == no_offset ? choose_start()
                                                                      : begin(result.progress);
                               }));
}

// The start is written before any record is delivered. Suppose that "latest" is 100, records 100 to
// 109 arrive, and this leader crashes before any is acknowledged. Without the write, the next
// leader would choose "latest" again, which is 110, and the ten records would be skipped. The
// property `no-record-passed` checks it.
void ShareLeader::choose_start() {
    const std::string reset =
        GroupSettings(*surroundings_.image, key_.group).get(settings::share_auto_offset_reset);
    const std::int64_t timestamp = start_timestamp(reset, surroundings_.runtime.clock.wall());
    auto chosen = [this](const replication::ListOffsetReply& reply) {
        if (error_ != WireError::none) return;
        const auto start = chosen_start({reply.error, reply.offset, readable_end()});
        if (!start) return fail(WireError::not_leader_or_follower);
        const Progress first{*start};
        if (surroundings_.options.rules.share == ShareMistake::start_unwritten) return begin(first);
        surroundings_.channel.send(
            {StateRequest::Kind::write, key_, state_epoch_, epoch_, first, 0},
            gate_.wrap([this, first](const StateResult& result) {
                if (result.error != WireError::none) fail(error_for_members(result.error));
                if (error_ == WireError::none) begin(first);
            }));
    };
    surroundings_.replicas.list_offset(
        {{key_.topic, key_.index}, timestamp, epoch_, {}, settings().isolation},
        gate_.wrap(chosen));
}

void ShareLeader::begin(const Progress& stored) {
    partition_.emplace(stored, settings().limits);
    check_ = StateCheck(state_epoch_, surroundings_.options.rules.share);
    if (surroundings_.options.on_share_step) observed_ = partition_->state();
    const metadata::Topic* const topic = surroundings_.image->find_topic(key_.topic);
    trace::emit(
        surroundings_.runtime.trace,
        trace::kinds::ShareLoaded{key_.group, topic->name, key_.index, epoch_, stored.start});
    settle();
}

// ----------------------------------------------------------------------------------------- reading

bool ShareLeader::join(const Demand& demand) {
    const auto [session, is_new] = sessions_.try_emplace(demand.session, Session{demand.member});
    // An older fetch of the session may still wait. It must not cause one check after another.
    if (is_new || demand.revision > session->second.revision) {
        session->second.revision = demand.revision;
        if (partition_ && check_.hold(demand.session)) send_check();
    }
    return error_ != WireError::none || has_records_for(demand.session);
}

void ShareLeader::acquire(Demand demand, UniqueFunction<void(Fetched)> done) {
    join(demand);
    readers_.push_back({std::move(demand), std::move(done)});
    read();
}

void ShareLeader::send_check() {
    check_.on_sent();
    surroundings_.channel.send({StateRequest::Kind::summary, key_},
                               gate_.wrap([this](const StateResult& stored) { checked(stored); }));
}

void ShareLeader::checked(const StateResult& stored) {
    if (!partition_) return;
    if (stored.error != WireError::none) return check_later(stored.error);
    if (!check_.on_summary(stored)) return fail(WireError::not_leader_or_follower);
    has_warned_ = false;
    if (check_.is_due()) send_check();
    surroundings_.on_change(key_);
}

void ShareLeader::check_later(WireError error) {
    constexpr Duration retry_backoff = Duration::milliseconds(100);
    const runtime::Runtime& runtime = surroundings_.runtime;
    if (!std::exchange(has_warned_, true)) {
        trace::mark(runtime.trace, trace::Mark::failed_share_check);
        trace::log(runtime.trace,
                   trace::LogLevel::warning,
                   "share",
                   fmt::format("new members of the group {} get no records of {}-{} until its "
                               "share coordinator responds: {}",
                               key_.group,
                               surroundings_.image->find_topic(key_.topic)->name,
                               key_.index,
                               protocol::name(error)));
    }
    check_timer_ =
        runtime.executor.at(runtime.clock.now() + retry_backoff, [this] { send_check(); });
}

bool ShareLeader::is_checking_for(SessionId session) const {
    return partition_ && check_.is_held(session);
}

std::optional<Offset> ShareLeader::next_offset() const {
    return partition_ ? partition_->next_offset() : std::nullopt;
}

bool ShareLeader::has_records_for(SessionId session) const {
    const std::optional<Offset> from = next_offset();
    return from && *from < readable_end() && sessions_.contains(session) &&
           !is_checking_for(session);
}

void ShareLeader::read() {
    while (!is_reading_ && !readers_.empty()) {
        const Demand& demand = readers_.front().demand;
        const std::optional<Offset> from = next_offset();
        if (!from || !has_records_for(demand.session)) {
            reply(std::move(readers_.front()), {error_});
            readers_.pop_front();
            continue;
        }
        const ShareSettings now = settings();
        const std::int64_t wanted =
            2 * record_bytes_ * std::min(demand.record_count_max, now.limits.lock_count_max);
        const auto bytes = static_cast<std::int32_t>(
            std::min<std::int64_t>({wanted, demand.bytes_max, INT32_MAX}));
        const OffsetRange asked{*from, readable_end() - 1};
        is_reading_ = true;
        surroundings_.replicas.fetch(
            {.partitions = {{{key_.topic, key_.index}, *from, epoch_, no_leader_epoch, bytes}},
             .isolation = now.isolation},
            gate_.wrap([this, asked](const std::vector<replication::ReadResult>& results) {
                if (error_ != WireError::none) return;
                Reader reader = std::move(readers_.front());
                readers_.pop_front();
                is_reading_ = false;
                Fetched fetched = offer(reader.demand, asked, results.front());
                reply(std::move(reader), std::move(fetched));
                settle();
                read();
            }));
    }
}

// A read that fails or is empty changes no record. The next request reads again.
Fetched ShareLeader::offer(const Demand& demand,
                           OffsetRange asked,
                           const replication::ReadResult& result) {
    const bool is_outside = result.error == WireError::offset_out_of_range;
    if (result.error != WireError::none && !is_outside) return {result.error};
    const replication::State* const log = surroundings_.replicas.find({key_.topic, key_.index});
    if (log == nullptr) return {WireError::not_leader_or_follower};
    if (is_outside && asked.first < log->log_start) {
        partition_->follow_log_start(log->log_start);
        return {};
    }
    stalled_at_ = result.records.empty() ? asked.last + 1 : no_offset;
    if (result.records.empty() || !sessions_.contains(demand.session)) return {};
    const LogRead read =
        split_read(result.records, result.aborted, {asked.first, log->high_watermark - 1});
    if (read.batches.empty()) return {WireError::corrupt_message};
    const OffsetRange all{read.batches.front().range.first, read.batches.back().range.last};
    record_bytes_ = 1 + std::ssize(result.records) / all.count();
    partition_->set_limits(settings().limits);
    std::vector<Acquired> acquired = partition_->acquire(
        {demand.session, asked.first, read.batches, demand.record_count_max, demand.is_strict},
        surroundings_.runtime.clock.now());
    CHECK(acquired.empty() || acquired.back().range.last < log->high_watermark);
    return {WireError::none, read.records_of(acquired), std::move(acquired)};
}

// Only committed records are delivered. An election can replace the others, and the new record at
// the same offset would inherit the acknowledgement of the old one. The log itself ends a
// consumer's read there, and offer() asserts it. This end saves useless reads, and keeps a new
// group from starting beyond offsets that the next leader may fill with other records.
Offset ShareLeader::readable_end() const {
    const replication::State* const log = surroundings_.replicas.find({key_.topic, key_.index});
    if (log == nullptr) return no_offset;
    return settings().isolation == IsolationLevel::read_committed ? log->last_stable_offset()
                                                                  : log->high_watermark;
}

bool ShareLeader::is_ready() const {
    if (error_ != WireError::none) return true;
    const std::optional<Offset> from = next_offset();
    return from && *from < readable_end() && stalled_at_ != readable_end();
}

bool ShareLeader::awaits_records() const {
    return next_offset().has_value();
}

// ----------------------------------------------------------------------------------------- writing

void ShareLeader::acknowledge(SessionId session,
                              std::span<const Acknowledgement> all,
                              Acknowledged done) {
    if (!partition_)
        return reply(std::move(done),
                     error_ == WireError::none ? WireError::invalid_record_state : error_);
    const ShareSettings now = settings();
    const auto renewed = std::ranges::count(all, AcknowledgeType::renew, &Acknowledgement::type);
    if (renewed > 0 && !now.may_renew)
        return reply(std::move(done), WireError::invalid_record_state);
    partition_->set_limits(now.limits);
    const WireError error =
        partition_->acknowledge(session, all, surroundings_.runtime.clock.now());
    // The member is answered only when the change is stored. If this leader crashed in between, the
    // next one would deliver a record whose acceptance was confirmed. The property `accepted-stays`
    // checks it. Renewals are never stored.
    const bool waits = error == WireError::none && renewed < std::ssize(all) &&
                       now.limits.mistake != ShareMistake::reply_unwritten;
    // A repeated acknowledgement below the start changes nothing, but must wait too: the write that
    // stores the first one may still be in flight.
    if (waits && (partition_->has_unwritten() || is_writing_)) {
        (partition_->has_unwritten() ? unwritten_ : writing_).push_back(std::move(done));
    } else {
        reply(std::move(done), error);
    }
    report(session);
    settle();
}

void ShareLeader::end_session(SessionId session) {
    if (sessions_.erase(session) == 0) return;
    check_.end_session(session);
    if (partition_) {
        partition_->set_limits(settings().limits);
        partition_->end_session(session);
    }
    settle();
}

// Carries out the consequences of a step of the machine: the trace, writes, letters and the timer.
void ShareLeader::settle() {
    surroundings_.on_change(key_);
    if (!partition_) return;
    if (const StepObserver& observer = surroundings_.options.on_share_step) {
        observer({key_, observed_, partition_->state()});
        observed_ = partition_->state();
    }
    report({});
    write();
    CHECK(unwritten_.empty() || is_writing_);
    write_letters();
    const Instant due = partition_->wake_at();
    if (due >= timer_at_) return;
    timer_at_ = due;
    timer_ = surroundings_.runtime.executor.at(due, gate_.wrap([this] {
        timer_at_ = Instant::never();
        partition_->set_limits(settings().limits);
        partition_->expire_locks(surroundings_.runtime.clock.now());
        settle();
    }));
}

// One write is in flight at a time, so its success confirms everything that was taken so far. With
// two, the second could succeed while the first is lost. Its success would release the dead letters
// of the first, whose state `archiving` is not stored. The CHECK below asserts that no
// acknowledgement still waits for an earlier write.
void ShareLeader::write() {
    if (is_writing_ || !partition_->has_unwritten()) return;
    is_writing_ = true;
    CHECK(writing_.empty());
    writing_ = std::exchange(unwritten_, {});
    StateRequest request{StateRequest::Kind::write, key_, state_epoch_, epoch_};
    request.progress = *partition_->take_unwritten();
    request.finished_count = partition_->finished_count();
    surroundings_.channel.send(std::move(request), gate_.wrap([this](const StateResult& result) {
        is_writing_ = false;
        if (result.error == WireError::fenced_state_epoch)
            trace::mark(surroundings_.runtime.trace, trace::Mark::fenced_share_write);
        if (result.error != WireError::none) return fail(error_for_members(result.error));
        if (partition_) partition_->confirm_writes();
        for (Acknowledged& done : std::exchange(writing_, {}))
            reply(std::move(done), WireError::none);
        settle();
    }));
}

// A record stays `archiving` until its letter is written, or can never be. If it were archived
// after a timeout, it would vanish without having been processed or reported. The property
// `dead-letters-exact` checks it.
void ShareLeader::write_letters() {
    if (is_writing_letters_) return;
    std::vector<DeadLetters> due = partition_->due_letters();
    if (due.empty()) return;
    is_writing_letters_ = true;
    auto written = [this, first = due.front().range](std::vector<OffsetRange> finished) {
        if (!partition_) return;
        if (finished.empty() && surroundings_.options.rules.share == ShareMistake::letter_unsent)
            finished.push_back(first);
        for (const OffsetRange& range : finished)
            partition_->finish_letters(range);
        const auto resume = [this] {
            is_writing_letters_ = false;
            settle();
        };
        if (!finished.empty()) return resume();
        const runtime::Runtime& runtime = surroundings_.runtime;
        letter_timer_ =
            runtime.executor.at(runtime.clock.now() + letter_backoff, gate_.wrap(resume));
    };
    surroundings_.letters.write(key_, epoch_, std::move(due), gate_.wrap(written));
}

void ShareLeader::report(SessionId actor) {
    runtime::Trace& sink = surroundings_.runtime.trace;
    const auto changes = partition_->take_changes();
    for (const SharePartition::Change& change : changes)
        count_change(surroundings_.runtime, change);
    if (!sink.wants(runtime::TraceLevel::state)) return;
    const Instant now = surroundings_.runtime.clock.now();
    for (const auto& [range, record] : changes) {
        const bool is_locked = record.delivery.state == RecordState::acquired;
        const auto member = sessions_.find(is_locked ? record.owner : actor);
        trace::emit(
            sink,
            trace::kinds::ShareChanged{key_.group,
                                       surroundings_.image->find_topic(key_.topic)->name,
                                       key_.index,
                                       range.first,
                                       range.last,
                                       traced(record.delivery.state),
                                       record.delivery.count,
                                       member == sessions_.end() ? "" : member->second.member,
                                       is_locked ? (record.lock_end - now).milliseconds() : 0,
                                       partition_->state().start});
    }
}

// The machine has changes that may never be stored, or another leader has taken over. Suppose that
// the write "7 is accepted" has failed, and the machine went on. It would confirm a repeated
// acknowledgement of 7 without another write, and the next leader would deliver 7 again. So it is
// dropped, and a new ShareLeader starts from the stored state. The property `accepted-stays` checks
// it.
void ShareLeader::fail(WireError error) {
    if (error_ != WireError::none) return;
    error_ = error;
    partition_.reset();
    timer_.cancel();
    for (Reader& reader : std::exchange(readers_, {}))
        reply(std::move(reader), {error});
    is_reading_ = false;
    is_writing_letters_ = false;
    for (auto* waiting : {&writing_, &unwritten_}) {
        for (Acknowledged& done : std::exchange(*waiting, {}))
            reply(std::move(done), error);
    }
    surroundings_.on_change(key_);
}

bool ShareLeader::is_unused() const {
    return sessions_.empty() && readers_.empty() && !is_writing_ && !is_writing_letters_;
}

// The callbacks belong to the caller, and may outlive this leader.
void ShareLeader::reply(Acknowledged done, WireError error) {
    surroundings_.runtime.executor.post(
        surroundings_.gate.wrap([done = std::move(done), error]() mutable { done(error); }));
}

void ShareLeader::reply(Reader reader, Fetched fetched) {
    surroundings_.runtime.executor.post(surroundings_.gate.wrap(
        [done = std::move(reader.done), fetched = std::move(fetched)]() mutable {
            done(std::move(fetched));
        }));
}

ShareSettings ShareLeader::settings() const {
    return ShareSettings::of(*surroundings_.image, key_.group, surroundings_.options);
}

}  // namespace glasslog::coordinator::share
