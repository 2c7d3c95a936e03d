#include "core/raft/driver/driver.hpp"

#include "core/base/clear_in_order.hpp"
#include "core/base/overloaded.hpp"
#include "core/raft/driver/log_batches.hpp"
#include "core/trace/event.hpp"
#include "core/trace/log.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::raft {

namespace {

namespace kinds = trace::kinds;

MetadataLogOptions log_options(const QuorumOptions& options) {
    return {.shutdown = options.shutdown,
            .is_new = options.is_new,
            .configured = options.configured};
}

WireContext wire_context(const QuorumOptions& options) {
    return {.cluster_id = options.cluster_id,
            .listener = options.listener,
            .fetch_bytes_max = options.fetch_bytes_max,
            .snapshot_bytes_max = options.snapshot_bytes_max};
}

PeerTimeouts timeouts(const Timing& timing) {
    return {.request_timeout = timing.request_timeout, .retry_backoff = timing.retry_backoff};
}

trace::NodeList ids_of(const VoterSet& voters) {
    trace::NodeList ids;
    for (const Voter& voter : voters.all())
        ids.add(voter.voter_id);
    return ids;
}

}  // namespace

ReplicatedLog::Driver::Driver(const runtime::Runtime& runtime,
                              storage::LogDirectory& directory,
                              QuorumOptions options)
    : runtime_(runtime),
      options_(std::move(options)),
      context_(wire_context(options_)),
      log_(runtime, directory, log_options(options_)),
      applier_(runtime, log_),
      peers_(runtime, options_.machine.self.id, timeouts(options_.machine.timing)),
      read_queue_(runtime, options_.answer_bytes_left) {
    not_open_.self = options_.machine.self;
    not_open_.voter_history = {options_.configured};
    log_.on_failure([this](IoError error) { fail(std::move(error)); });
    applier_.on_failure([this](IoError error) { fail(std::move(error)); });
    applier_.on_progress([this] { complete_confirmed_reads(); });
}

// --------------------------------------------------------------------------------- start and stop

void ReplicatedLog::Driver::start(LogListener listener, runtime::IoDone<void> done) {
    listener_ = std::move(listener);
    started_ = std::move(done);
    log_.open(gate_.wrap([this](Expected<Opened, IoError> found) {
        if (is_stopping_) return;
        if (!found) return fail(std::move(found).error());
        opened(std::move(*found));
    }));
}

void ReplicatedLog::Driver::opened(Opened found) {
    Options options = options_.machine;
    options.bootstrap_server_count = options_.bootstrap_servers.size();
    options.seed = runtime_.random.draw("raft", std::string(log_topic));
    raft_.emplace(std::move(options), std::move(found));
    warn_about_configured_voters();
    applier_.start(std::move(listener_));
    std::exchange(started_, {})({});
    step({Start{}});
}

// Warns if controller.quorum.voters contradicts the log, or is missing.
void ReplicatedLog::Driver::warn_about_configured_voters() {
    if (!options_.machine.can_vote) return;
    const auto warn = [this](std::string_view text) {
        trace::log(runtime_.trace, trace::LogLevel::warning, "raft", std::string(text));
    };
    const bool names_voters =
        options_.configured.kraft_version < dynamic_voters && options_.configured.voters.size() > 0;
    if (names_voters && state().kraft_version() >= dynamic_voters) {
        warn(
            "controller.quorum.voters is ignored: with kraft.version 1 the voters are in the log; "
            "set controller.quorum.bootstrap.servers instead");
    }
    if (state().voters().size() == 0 && state().log_end > Offset(0)) {
        warn(
            "this node cannot vote, because its voter set is empty: kraft.version is 0 and "
            "controller.quorum.voters is not set; set controller.quorum.voters until the quorum is "
            "upgraded to kraft.version 1");
    }
}

void ReplicatedLog::Driver::stop(UniqueFunction<void(bool is_clean)> done) {
    stopped_ = std::move(done);
    is_stopping_ = true;
    applier_.stop();
    if (!raft_ || has_failed_) return close();
    step({Resign{}});
    if (end_quorum_epoch_count_ == 0) return close();
    stop_timer_ = runtime_.executor.at(runtime_.clock.now() + options_.stop_wait_max,
                                       gate_.wrap([this] { close(); }));
}

void ReplicatedLog::Driver::finish_stop() {
    if (is_stopping_ && end_quorum_epoch_count_ == 0 && stop_timer_.is_armed()) close();
}

void ReplicatedLog::Driver::close() {
    stop_timer_.cancel();
    tick_.cancel();
    peers_.close();
    clear_in_order(pending_replies_);
    is_closed_ = true;
    log_.close([this](const Expected<void, IoError>& closed) {
        std::exchange(stopped_, {})(closed.has_value() && !has_failed_);
    });
}

void ReplicatedLog::Driver::fail(IoError error) {
    if (std::exchange(has_failed_, true)) return;
    tick_.cancel();
    peers_.close();
    if (started_) {
        std::exchange(started_, {})(Unexpected{std::move(error)});
    } else {
        applier_.fail(error);
    }
}

// ---------------------------------------------------------------------------------------- steps

// Events that arrive during a step are queued.
void ReplicatedLog::Driver::step(Input input) {
    inputs_.push_back(std::move(input));
    if (is_stepping_) return;
    is_stepping_ = true;
    while (!inputs_.empty() && is_alive()) {
        const Input next = std::move(inputs_.front());
        inputs_.pop_front();
        execute(step_machine(next.event), next);
        trace_state();
    }
    inputs_.clear();
    is_stepping_ = false;
}

Effects ReplicatedLog::Driver::step_machine(const Event& event) {
    const Instant now = runtime_.clock.now();
    if (!options_.on_step) return raft_->step(now, event);
    const Mark before = mark(raft_->state());
    Effects effects = raft_->step(now, event);
    options_.on_step(before, raft_->state());
    return effects;
}

void ReplicatedLog::Driver::execute(Effects effects, const Input& input) {
    if (effects.fatal) {
        return fail({.subject = log_.path(),
                     .detail =
                         "the leader's log lacks records that were committed on this node: other "
                         "controllers have lost metadata; keep this directory to restore it"});
    }
    write(effects, input);
    hold(effects);
    for (Send& one : effects.send)
        send(std::move(one));
    for (Reply& one : effects.reply)
        reply(std::move(one));
    for (ReplyFromLog& one : effects.reply_from_log)
        reply_from_log(std::move(one));
    for (ReplyFromSnapshot& one : effects.reply_from_snapshot)
        reply_from_snapshot(std::move(one));
    if (effects.write_snapshot) write_snapshot(*effects.write_snapshot, input);
    if (effects.log_start) log_.advance_start(*effects.log_start, state().high_watermark);
    if (effects.apply_upto) applier_.commit(*effects.apply_upto);
    if (effects.wake_at) wake_at(*effects.wake_at);
    if (effects.has_role_changed) {
        const bool leads = state().role == Role::leader;
        applier_.lead(
            leads ? std::optional(Applier::Leadership{state().epoch, state().leading.epoch_start})
                  : std::nullopt);
    }
}

void ReplicatedLog::Driver::write(const Effects& effects, const Input& input) {
    if (effects.truncate) {
        drop_held_above(*effects.truncate);
        log_.truncate(*effects.truncate);
    }
    for (const Append& append : effects.append)
        log_.append(bytes_of(append, input));
    if (effects.save) log_.save(*effects.save, state().voter_history.back());
}

Bytes ReplicatedLog::Driver::bytes_of(const Append& append, const Input& input) const {
    const BatchStamp stamp{append.base, append.epoch, runtime_.clock.wall().milliseconds()};
    return std::visit(
        overloaded{[&](const LeaderChange& change) {
                       return leader_change_batch(change, state().self.id, stamp);
                   },
                   [&](const Barrier&) { return barrier_batch(stamp); },
                   [&](const Proposed&) { return value_batch(input.bytes, stamp); },
                   [&](const VotersChange& change) { return voters_batch(change, stamp); },
                   [&](const Fetched& fetched) { return input.bytes.at(fetched.index); }},
        append.content);
}

// Without a sync, the messages are sent at once. Only a planted mistake (rules.hpp) causes this.
void ReplicatedLog::Driver::hold(Effects& effects) {
    if (!effects.sync) {
        std::move(effects.send_after_sync.begin(),
                  effects.send_after_sync.end(),
                  std::back_inserter(effects.send));
        std::move(effects.reply_after_sync.begin(),
                  effects.reply_after_sync.end(),
                  std::back_inserter(effects.reply));
        return;
    }
    held_.push_back({.sync_number = syncs_begun_ + 1,
                     .appended_end = effects.append.empty() ? Offset(0) : effects.append.back().end,
                     .sends = std::move(effects.send_after_sync),
                     .replies = std::move(effects.reply_after_sync)});
    if (!is_syncing_) begin_sync();
}

// Drops messages that depend on truncated records. Their requests get no response.
void ReplicatedLog::Driver::drop_held_above(Offset end) {
    std::erase_if(held_, [&](const Held& held) {
        if (held.appended_end <= end) return false;
        for (const Reply& one : held.replies)
            pending_replies_.erase(one.token);
        return true;
    });
}

void ReplicatedLog::Driver::begin_sync() {
    ++syncs_begun_;
    is_syncing_ = true;
    log_.sync(gate_.wrap([this](Offset upto) { end_sync(upto); }));
}

void ReplicatedLog::Driver::end_sync(Offset upto) {
    is_syncing_ = false;
    if (!is_alive()) return;
    while (!held_.empty() && held_.front().sync_number <= syncs_begun_) {
        Held held = std::move(held_.front());
        held_.pop_front();
        for (Send& one : held.sends)
            send(std::move(one));
        for (Reply& one : held.replies)
            reply(std::move(one));
    }
    step({Synced{upto}});
    if (!held_.empty() && !is_syncing_ && is_alive()) begin_sync();
}

void ReplicatedLog::Driver::wake_at(Instant when) {
    tick_.cancel();
    if (when == Instant::never()) return;
    tick_ = runtime_.executor.at(when, gate_.wrap([this] { step({Tick{}}); }));
}

// ------------------------------------------------------------------------------------ snapshots

void ReplicatedLog::Driver::write_snapshot(const WriteSnapshot& what, const Input& input) {
    SnapshotStore::Piece piece{what.id, what.position, input.bytes.at(0)};
    auto written = [this, id = what.id, is_last = what.is_last](Expected<void, IoError> done) {
        if (!done) return snapshot_failed(id);
        if (is_last) install_snapshot(id);
    };
    log_.snapshots().receive(std::move(piece), gate_.wrap(std::move(written)));
}

void ReplicatedLog::Driver::snapshot_failed(SnapshotId id) {
    step({SnapshotRefused{id}});
}

// The machine continues before the old log is removed: the snapshot is durable, and after a crash
// MetadataLog::open() completes the replacement.
void ReplicatedLog::Driver::install_snapshot(SnapshotId id) {
    auto accepted = [this, id](Expected<Snapshot, IoError> snapshot) {
        if (!snapshot) return snapshot_failed(id);
        const auto& fetching = state().snapshot_fetch;
        if (!is_alive() || !fetching || fetching->id != id || !fetching->is_installing) return;
        VotersAt voters = options_.configured;
        if (snapshot->kraft_version >= 1) {
            voters = {id.end - 1,
                      VoterSet(std::move(snapshot->voters.voters)),
                      snapshot->kraft_version};
        }
        trace::emit(runtime_.trace, kinds::QuorumSnapshot{id.end, id.epoch, 0, true});
        drop_held_above(Offset(0));
        log_.restart_at(id, gate_.wrap([this](const Expected<void, IoError>& done) {
            if (!done) fail(done.error());
        }));
        step({SnapshotInstalled{id, std::move(voters)}});
        applier_.snapshot_installed();
    };
    log_.snapshots().accept(id, gate_.wrap(std::move(accepted)));
}

void ReplicatedLog::Driver::take_snapshot(NewSnapshot snapshot, runtime::IoDone<void> done) {
    const SnapshotId id = snapshot.id;
    CHECK(id.end <= applier_.applied(), "{} {}", id.end, applier_.applied());
    Snapshot content{.last_contained_time = snapshot.time, .records = std::move(snapshot.values)};
    for (const VotersAt& voters : state().voter_history) {
        if (voters.offset >= id.end) break;
        content.kraft_version = voters.kraft_version;
        content.voters.voters.assign(voters.voters.all().begin(), voters.voters.all().end());
    }
    auto written =
        [this, id, done = std::move(done)](Expected<std::int64_t, IoError> size) mutable {
            if (!size) return done(Unexpected{std::move(size).error()});
            trace::emit(runtime_.trace, kinds::QuorumSnapshot{id.end, id.epoch, *size, false});
            step({SnapshotTaken{id}});
            done({});
        };
    log_.snapshots().write(id, content, gate_.wrap(std::move(written)));
}

// ---------------------------------------------------------------------------------------- trace

void ReplicatedLog::Driver::trace_state() {
    const State& now = raft_->state();
    const trace::QuorumRole role = reported_role(now);
    // A leader resigns in the step that commits its own removal: trace the commit before the role.
    if (traced_.role == trace::QuorumRole::leader) trace_commit();
    if (role != traced_.role || now.epoch != traced_.epoch || now.leader != traced_.leader ||
        now.voted.id != traced_.voted) {
        traced_.role = role;
        traced_.epoch = now.epoch;
        traced_.leader = now.leader;
        traced_.voted = now.voted.id;
        trace::emit(runtime_.trace,
                    kinds::QuorumRoleChanged{traced_.role, now.epoch, now.leader, now.voted.id});
    }
    trace_commit();
    const VotersAt& voters = now.voter_history.back();
    if (!traced_.voters || !(*traced_.voters == voters)) {
        const bool is_news =
            traced_.voters && (traced_.voters->voters != voters.voters ||
                               traced_.voters->kraft_version != voters.kraft_version);
        if (is_news) {
            trace::log(runtime_.trace,
                       trace::LogLevel::info,
                       "raft",
                       fmt::format("current voters: {} (kraft.version {})",
                                   ids_of(voters.voters).text(),
                                   voters.kraft_version));
        }
        traced_.voters = voters;
        trace::emit(runtime_.trace,
                    kinds::QuorumVotersChanged{voters.offset, ids_of(voters.voters)});
    }
}

void ReplicatedLog::Driver::trace_commit() {
    const Offset upto = raft_->state().high_watermark;
    if (upto == traced_.high_watermark) return;
    traced_.high_watermark = upto;
    trace::emit(runtime_.trace, kinds::QuorumCommitted{upto});
}

}  // namespace glasslog::raft
