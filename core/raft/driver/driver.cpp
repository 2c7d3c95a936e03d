#include "core/raft/driver/driver.hpp"

#include "core/base/clear_in_order.hpp"
#include "core/base/overloaded.hpp"
#include "core/raft/driver/inquiry_text.hpp"
#include "core/raft/driver/log_batches.hpp"
#include "core/runtime/rare_paths.hpp"
#include "core/trace/event.hpp"
#include "core/trace/log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::raft {

namespace {

namespace kinds = trace::kinds;

MetadataLogOptions log_options(const QuorumOptions& options) {
    return {.shutdown = options.shutdown,
            .is_new = options.is_new,
            .is_foreign = options.is_foreign,
            .self = options.machine.self,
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

// Earlier versions have no PreVote field. A receiver would take a pre-vote for a vote, and spend
// its one vote of the epoch on a node that is not a candidate.
constexpr protocol::Version pre_vote_since{2};

// If more endpoints belong to other clusters, some warnings are repeated.
constexpr std::size_t other_cluster_endpoints_max = 64;

constexpr std::size_t short_piece_bytes = 300;

Lane lane_of(const Request& request) {
    const bool is_fetch = std::holds_alternative<FetchRequest>(request) ||
                          std::holds_alternative<FetchSnapshotRequest>(request);
    return is_fetch ? Lane::fetches : Lane::requests;
}

// True if the response to a request for `to` comes from another node: it names `to` as the leader,
// but is not the leader; or it is not the voter, or not of the cluster, that the request names. The
// host name led there, as with an old DNS entry or a reused address.
bool is_from_another_node(const Response& response, NodeId to) {
    return std::visit(
        [to](const auto& one) {
            if constexpr (requires { one.view; }) {
                return one.error == WireError::invalid_voter_key ||
                       one.error == WireError::inconsistent_cluster_id ||
                       (one.error == WireError::not_leader_or_follower && one.view.leader == to);
            } else {
                return false;
            }
        },
        response);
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
      read_queue_(runtime, options_.answer_bytes_left),
      repairer_(runtime, log_, context_, options_.machine),
      scrubber_(runtime, log_, options_.scrub_bytes_per_second, options_.scrub_interval) {
    not_open_.self = options_.machine.self;
    not_open_.is_unreadable = true;
    not_open_.voter_history = {options_.configured};
    log_.on_failure([this](IoError error) { fail(std::move(error)); });
    log_.on_damage([this] { runtime_.executor.post(gate_.wrap([this] { tend_damage(); })); });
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
    options.seed = runtime_.random.draw("raft", std::string(metadata_topic));
    raft_.emplace(std::move(options), std::move(found));
    warn_about_configured_voters();
    complete_start();
    applier_.snapshot_installed();
    scrubber_.start();
    step({Start{}});
}

void ReplicatedLog::Driver::complete_start() {
    if (!started_) return;
    applier_.start(std::move(listener_));
    std::exchange(started_, {})({});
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
    repairer_.close();
    scrubber_.stop();
    clear_in_order(pending_replies_);
    is_closed_ = true;
    log_.close([this](const Expected<void, IoError>& closed) {
        std::exchange(stopped_, {})(closed.has_value() && !has_failed_);
    });
}

// A failed sync is never retried. The kernel may have dropped the dirty pages and report success
// the next time, and the node would acknowledge records that are on no disk. `step_machine` asserts
// it.
void ReplicatedLog::Driver::fail(IoError error) {
    if (std::exchange(has_failed_, true)) return;
    tick_.cancel();
    peers_.close();
    repairer_.close();
    scrubber_.stop();
    if (started_) {
        std::exchange(started_, {})(Unexpected{std::move(error)});
    } else {
        applier_.fail(error);
    }
}

// ---------------------------------------------------------------------------------------- steps

// Events that arrive during a step are queued. The machine's state is ahead of the disk until the
// effects are executed, so a nested step would issue its writes out of order. `MetadataLog::append`
// asserts it.
void ReplicatedLog::Driver::step(Input input) {
    inputs_.push_back(std::move(input));
    if (is_stepping_) return;
    is_stepping_ = true;
    while (!inputs_.empty() && is_alive()) {
        const Input next = std::move(inputs_.front());
        inputs_.pop_front();
        execute(step_machine(next.event), next);
        trace_state();
        log_inquiry();
    }
    inputs_.clear();
    is_stepping_ = false;
}

Effects ReplicatedLog::Driver::step_machine(const Event& event) {
    CHECK(!has_failed_, "a node takes no step after a failed write or sync");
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
    check_immediate_messages(effects);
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

// The messages that do not wait for a sync must contain no vote, and acknowledge no unsynced
// record.
void ReplicatedLog::Driver::check_immediate_messages(const Effects& effects) const {
    const Rules& rules = options_.machine.rules;
    const bool saves_votes = rules.vote == VoteRule::persist_before_reply;
    const bool flushes = state().can_vote && rules.flush == FlushRule::before_acknowledging;
    for (const Send& one : effects.send) {
        if (const auto* vote = std::get_if<VoteRequest>(&one.request); vote && saves_votes)
            CHECK(vote->is_pre_vote, "a candidate asks for votes after it has saved its own");
        if (const auto* fetch = std::get_if<FetchRequest>(&one.request); fetch && flushes)
            CHECK(fetch->offset <= state().synced_end, "only durable records are acknowledged");
    }
    for (const Reply& one : effects.reply) {
        const auto* vote = std::get_if<VoteResponse>(std::get_if<Response>(&one.answer));
        if (vote == nullptr || !vote->is_granted || !saves_votes) continue;
        CHECK(pending_replies_.at(one.token).vote->is_pre_vote,
              "a vote is saved before it is sent");
    }
}

void ReplicatedLog::Driver::write(const Effects& effects, const Input& input) {
    if (effects.truncate) {
        drop_held_above(*effects.truncate);
        log_.truncate(*effects.truncate);
    }
    for (const Append& append : effects.append)
        log_.append(bytes_of(append, input));
    if (effects.save_debt) log_.save_debt(*effects.save_debt, state());
    log_.remember(state(), effects.save.has_value());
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

// Keeps the messages that must wait for a sync.
void ReplicatedLog::Driver::hold(Effects& effects) {
    if (!effects.sync) {
        CHECK(effects.send_after_sync.empty() && effects.reply_after_sync.empty(),
              "a step that holds messages back asks for a sync");
        return;
    }
    // A sync that is running began before the writes of this step, and does not cover them. If it
    // released a vote, a power loss could erase that vote after the candidate has counted it. So
    // the messages wait for the next sync. `end_sync` asserts it for records, which share that
    // wait.
    held_.push_back({.sync_number = syncs_begun_ + 1,
                     .appended_end = effects.append.empty() ? Offset(0) : effects.append.back().end,
                     .sends = std::move(effects.send_after_sync),
                     .replies = std::move(effects.reply_after_sync)});
    if (!is_syncing_) begin_sync();
}

// Drops the held messages of steps whose records are truncated; their requests get no response. A
// held fetch acknowledges the records that its step appended. If it were sent after they are cut,
// their leader would count a copy that does not exist. This is a second defence: a controller
// truncates only in response to a later fetch, which waits for the same records (send_fetch), and a
// broker's fetch commits nothing. `end_sync` asserts it.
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
        CHECK(held.appended_end <= upto, "a message is released when its records are durable");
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
        // The snapshot replaces every record, which for held messages is a truncation to zero.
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
    if (wants_snapshot_at(id.end)) wanted_snapshot_end_ = unknown_end;
    Snapshot content{.last_contained_time = snapshot.time, .records = std::move(snapshot.values)};
    // The snapshot gets the voters at its end. Suppose that it took an uncommitted "remove C" from
    // later in the log, which the next leader truncates. After a restart, this node would still
    // count majorities without C, and no truncation could undo that.
    for (const VotersAt& voters : state().voter_history) {
        if (voters.offset >= id.end) break;
        CHECK(voters.offset < state().high_watermark, "the voters of a snapshot are committed");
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

// Says whom the node waits for, once the others have had the time to answer, and when that changes.
void ReplicatedLog::Driver::log_inquiry() {
    const std::optional<Inquiry>& inquiry = state().inquiry;
    if (inquiry && (inquiry->is_patient() || inquiry->is_complete())) return;
    const bool is_known_cluster = inquiry && inquiry->has_found_cluster();
    const std::string text = inquiry ? inquiry_text(*inquiry, context_.listener) : "";
    if (std::exchange(traced_.inquiry, text) == text) return;
    trace::log(runtime_.trace,
               is_known_cluster ? trace::LogLevel::warning : trace::LogLevel::info,
               "raft",
               inquiry ? fmt::format("waiting for {}", text)
                       : "the other voters have answered; this node joins the quorum");
}

void ReplicatedLog::Driver::trace_commit() {
    const Offset upto = raft_->state().high_watermark;
    if (upto == traced_.high_watermark) return;
    traced_.high_watermark = upto;
    trace::emit(runtime_.trace, kinds::QuorumCommitted{upto});
}

// ------------------------------------------------------------------------------------- requests

std::optional<runtime::Endpoint> ReplicatedLog::Driver::endpoint_of(NodeId to) const {
    if (to < no_node) {
        const auto index = static_cast<std::size_t>(-2 - to.value());
        return options_.bootstrap_servers.at(index);
    }
    std::span<const Endpoint> endpoints;
    const State& now = state();
    if (to == now.leader && !now.leader_endpoints.empty()) {
        endpoints = now.leader_endpoints;
    } else if (const Voter* voter = now.voters().find(to)) {
        endpoints = voter->endpoints;
    } else if (now.leading.change && now.leading.change->added.voter_id == to) {
        endpoints = now.leading.change->added.endpoints;
    } else if (const Voter* reported = now.inquiry ? now.inquiry->find_voter(to) : nullptr) {
        endpoints = reported->endpoints;
    }
    const Endpoint* at = choose_endpoint(endpoints, context_.listener);
    if (at == nullptr) return std::nullopt;
    return runtime::Endpoint{.host = at->host, .port = at->port};
}

void ReplicatedLog::Driver::send(Send what) {
    const auto at = endpoint_of(what.to);
    if (!at) return post_in_order([this, id = what.id] { request_failed(id); });
    std::visit(
        overloaded{
            [&](const VoteRequest& one) {
                send_request<protocol::VoteResponse>(what, to_wire(one, context_), *at);
            },
            [&](const BeginQuorumEpochRequest& one) {
                send_request<protocol::BeginQuorumEpochResponse>(what, to_wire(one, context_), *at);
            },
            [&](const EndQuorumEpochRequest& one) {
                ++end_quorum_epoch_count_;
                send_request<protocol::EndQuorumEpochResponse>(what, to_wire(one, context_), *at);
            },
            [&](const FetchRequest& one) {
                send_request<protocol::FetchResponse>(what, to_wire(one, context_), *at);
            },
            [&](const FetchSnapshotRequest& one) {
                send_request<protocol::FetchSnapshotResponse>(what, to_wire(one, context_), *at);
            },
            [&](const AddVoterRequest& one) {
                send_request<protocol::AddRaftVoterResponse>(what, to_wire(one, context_), *at);
            },
            [&](const RemoveVoterRequest& one) {
                send_request<protocol::RemoveRaftVoterResponse>(what, to_wire(one, context_), *at);
            },
            [&](const UpdateVoterRequest& one) {
                send_request<protocol::UpdateRaftVoterResponse>(what, to_wire(one, context_), *at);
            },
            [&](const ProbeRequest& one) {
                send_request<protocol::ApiVersionsResponse>(what, to_wire(one, context_), *at);
            },
        },
        what.request);
}

template <typename WireResponse, typename WireRequest>
void ReplicatedLog::Driver::send_request(const Send& what,
                                         WireRequest request,
                                         const runtime::Endpoint& at) {
    rpc::SendOptions sending{.timeout = options_.machine.timing.request_timeout};
    if (const auto* vote = std::get_if<VoteRequest>(&what.request); vote && vote->is_pre_vote) {
        sending.version_min = pre_vote_since;
    }
    const bool is_end_quorum_epoch = std::holds_alternative<EndQuorumEpochRequest>(what.request);
    auto done =
        [this, id = what.id, to = what.to, lane = lane_of(what.request), at, is_end_quorum_epoch](
            Expected<rpc::Answered<WireResponse>, rpc::RpcError> result) {
            if (is_end_quorum_epoch) --end_quorum_epoch_count_;
            std::optional<ReceivedResponse> response;
            if (result) warn_about_cluster_id(at, result->response.error_code);
            if (result) response = from_wire(result->response, context_);
            if (!result) connection_lost(to, at, result.error());
            if (response && is_from_another_node(response->response, to))
                peers_.client(to, lane, at).disconnect();  // the next request connects again
            if (response && is_forced(runtime_, runtime::RarePath::lost_quorum_response))
                response.reset();
            response ? response_received(id, std::move(*response)) : request_failed(id);
            finish_stop();
        };
    peers_.client(what.to, lane_of(what.request), at)
        .send<WireResponse>(std::move(request), sending, gate_.wrap(std::move(done)));
}

// Warns once, not for every retry. The mistake is probably on the side of the minority.
void ReplicatedLog::Driver::warn_about_cluster_id(const runtime::Endpoint& at,
                                                  protocol::WireError error) {
    if (error != protocol::WireError::inconsistent_cluster_id) {
        other_cluster_endpoints_.erase(at);
        return;
    }
    if (other_cluster_endpoints_.size() >= other_cluster_endpoints_max)
        other_cluster_endpoints_.erase(other_cluster_endpoints_.begin());
    if (!other_cluster_endpoints_.insert(at).second) return;
    const std::size_t voter_count = state().voters().size();
    const std::size_t count = voter_count > 0 ? voter_count : options_.bootstrap_servers.size();
    const char* const remedy =
        2 * other_cluster_endpoints_.size() > count
            ? "most controllers have another id, so correct their addresses, or format an empty "
              "directory for this node with their id"
            : "correct the address, or, if most controllers have this id, format an empty "
              "directory for that node with it";
    trace::log(runtime_.trace,
               trace::LogLevel::warning,
               "raft",
               fmt::format("the node at {}:{} belongs to a different cluster; this node was "
                           "formatted for cluster {}; {}",
                           at.host,
                           at.port,
                           context_.cluster_id,
                           remedy));
}

// Fast detection: after a lost connection to the leader, opens a new one. If it is refused, the
// leader's process has ended.
void ReplicatedLog::Driver::connection_lost(NodeId to,
                                            const runtime::Endpoint& at,
                                            const rpc::RpcError& error) {
    const bool is_enabled = options_.machine.timing.fast_election_delay_max > Duration();
    const bool may_be_gone =
        error.failure == rpc::RpcFailure::lost || error.failure == rpc::RpcFailure::unreachable;
    if (!is_enabled || !may_be_gone || to != state().leader) return;
    peers_.probe(at, gate_.wrap([this, to] { step({Refused{to}}); }));
}

void ReplicatedLog::Driver::request_failed(RequestId id) {
    step({Failed{id}});
}

void ReplicatedLog::Driver::response_received(RequestId id, ReceivedResponse response) {
    step({Answered{id, std::move(response.response)}, std::move(response.bytes)});
}

// ------------------------------------------------------------------------------------ responses

// Runs the tasks in order, but not inside the current step: a callback may call this log again.
void ReplicatedLog::Driver::post_in_order(runtime::Task task) {
    outbox_.push_back(std::move(task));
    if (outbox_.size() > 1) return;
    runtime_.executor.post(gate_.wrap([this] {
        std::deque<runtime::Task> tasks = std::exchange(outbox_, {});
        for (runtime::Task& one : tasks)
            one();
    }));
}

void ReplicatedLog::Driver::reply(Reply what) {
    std::visit(overloaded{[&](Response& response) { deliver(what.token, std::move(response), {}); },
                          [&](const ProposeReply& answer) { proposed_ = answer; },
                          [&](const ReadReply& answer) { reply_read(what.token, answer); },
                          [&](const UpgradeReply& answer) { reply_upgrade(what.token, answer); }},
               what.answer);
}

void ReplicatedLog::Driver::deliver(RequestToken token, Response response, Payload bytes) {
    const auto at = pending_replies_.find(token);
    if (at == pending_replies_.end()) return;
    PendingReply pending = std::move(at->second);
    pending_replies_.erase(at);
    if (const auto* vote = std::get_if<VoteResponse>(&response); vote && pending.vote) {
        trace::emit(runtime_.trace,
                    kinds::QuorumVoteAnswered{pending.vote->candidate.id,
                                              pending.vote->epoch,
                                              pending.vote->is_pre_vote,
                                              vote->is_granted});
    }
    post_in_order([deliver = std::move(pending.deliver),
                   response = std::move(response),
                   bytes = std::move(bytes)]() mutable { deliver(response, std::move(bytes)); });
}

template <typename Answering>
void ReplicatedLog::Driver::queue_read(Answering what, const PendingReply& pending) {
    if (!read_queue_.has_room(pending.reader)) {
        what.head.error = WireError::request_timed_out;
        return deliver(what.token, std::move(what.head), {});
    }
    auto job = [this, what = std::move(what), asked = pending.bytes_max](std::size_t left) mutable {
        // A read can wait in the queue while this node loses the leadership of epoch 5, and its
        // records 8 and 9 are replaced by records of epoch 4 from the next leader. The response
        // would still name epoch 5, so a follower in that epoch would append the new 9 after its
        // old 8, and the logs would differ unnoticed. `start_read` checks again when the read ends.
        if (is_alive() && state().epoch == what.head.view.epoch)
            return start_read(std::move(what), std::min(asked, left));
        what.head.error = WireError::fenced_leader_epoch;
        finish_read(what.token, std::move(what.head), {});
    };
    read_queue_.add(pending.reader, std::move(job));
}

// The newest records need no memory of their own: all responses share them with the cache.
void ReplicatedLog::Driver::reply_from_log(ReplyFromLog what) {
    const auto at = pending_replies_.find(what.token);
    if (at == pending_replies_.end()) return;
    if (is_forced(runtime_, runtime::RarePath::short_quorum_fetch)) at->second.bytes_max = 1;
    const MetadataLog::Wanted wanted{what.offset, what.upto, at->second.bytes_max};
    if (auto cached = log_.read_cached(wanted)) {
        return deliver(what.token, std::move(what.head), std::move(cached->batches));
    }
    queue_read(std::move(what), at->second);
}

void ReplicatedLog::Driver::reply_from_snapshot(ReplyFromSnapshot what) {
    const auto at = pending_replies_.find(what.token);
    if (at != pending_replies_.end()) queue_read(std::move(what), at->second);
}

// If the records have been removed or cannot be read, the response has an error, and the replica
// fetches again. Without the error, it would conclude that it has the leader's whole log.
void ReplicatedLog::Driver::start_read(ReplyFromLog what, std::size_t bytes_max) {
    auto read = [this, token = what.token, from = what.offset, head = std::move(what.head)](
                    Expected<storage::ReadResult, IoError> result) mutable {
        // A truncation does not wait for reads, so the result may contain a later leader's records
        // (see queue_read). The test `SendsNoRecordsFromADiskReadThatOutlastsItsEpoch` checks it.
        if (state().epoch != head.view.epoch) {
            head.error = WireError::fenced_leader_epoch;
            return finish_read(token, std::move(head), {});
        }
        if (!result && log_.damage()) last_unsent_ = std::max(last_unsent_, from);
        if (!result || result->batches.empty()) head.error = WireError::request_timed_out;
        finish_read(token, std::move(head), result ? std::move(result->batches) : Payload());
    };
    log_.read({what.offset, what.upto, bytes_max}, gate_.wrap(std::move(read)));
}

void ReplicatedLog::Driver::start_read(ReplyFromSnapshot what, std::size_t bytes_max) {
    auto served = [this, token = what.token, head = std::move(what.head)](
                      SnapshotStore::Range range) mutable {
        head.error = range.error;
        head.size = range.size;
        head.byte_count = static_cast<std::int64_t>(range.bytes.size());
        if (head.error == WireError::none && head.byte_count < head.size)
            next_piece_deadline_ = runtime_.clock.now() + options_.machine.timing.fetch_timeout;
        finish_read(token, std::move(head), Payload(std::move(range.bytes)));
    };
    if (bytes_max > short_piece_bytes &&
        is_forced(runtime_, runtime::RarePath::short_snapshot_piece))
        bytes_max = short_piece_bytes;
    log_.snapshots().serve({what.id, what.position, bytes_max}, gate_.wrap(std::move(served)));
}

void ReplicatedLog::Driver::finish_read(RequestToken token, Response response, Payload bytes) {
    deliver(token, std::move(response), std::move(bytes));
    post_in_order([this] { read_queue_.finished(); });
}

}  // namespace glasslog::raft
