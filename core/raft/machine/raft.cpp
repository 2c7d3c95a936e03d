#include "core/raft/machine/raft.hpp"

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"
#include "core/raft/machine/stepper.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::raft {

namespace {

// Restores epoch, leader and vote from quorum-state.
void open_quorum(State& state, const Options& options, const QuorumState& saved) {
    state.saved = saved;
    state.epoch = saved.epoch;
    const LeaderEpoch logged =
        std::max(state.last_epoch(), state.loss ? state.loss->tail.epoch : LeaderEpoch(0));
    // The log and quorum-state are separate files, so after a crash the log can be ahead. No vote
    // of that epoch is lost: it would have been sent only after quorum-state was durable.
    if (logged > saved.epoch) {
        state.epoch = logged;
        return;
    }
    // A node that forgot its vote for A could vote for B in the same epoch, and both could win. The
    // property `vote-once` checks it.
    state.voted = saved.voted;
    if (saved.leader == state.self.id) {
        // A leader sends records before they are on its own disk. Suppose that it sends x at offset
        // 9 in epoch 3, and loses x in a power loss. If it led epoch 3 again, it would write y at
        // offset 9. Logs are compared by epoch and offset, so a follower with x would pass for one
        // with y, and the two would differ forever. So it restarts as resigned, and can lead only
        // after an election in a new epoch. `become_leader` asserts it.
        if (state.is_voter()) state.role = Role::resigned;
        return;
    }
    const Voter* leader = state.voters().find(saved.leader);
    if (leader == nullptr || options.self.id == saved.leader) return;
    state.role = Role::follower;
    state.leader = saved.leader;
    state.leader_endpoints = leader->endpoints;
}

// The only voter has nobody to ask.
bool must_ask(const State& state, const Options& options) {
    if (!options.can_vote || options.rules.empty != EmptyRule::asks_others) return false;
    if (state.voters().size() == 0) return options.bootstrap_server_count > 0;
    return state.voters().size() > 1 || !state.is_voter();
}

}  // namespace

// If the log has no records after its snapshot, the snapshot's epoch stands in. Suppose that A and
// B have committed x in epoch 4, and B has x only in its snapshot. If B compared logs as if it had
// no records, it would vote for C, which lacks x. The property `leader-completeness` checks it.
LeaderEpoch State::last_epoch() const {
    if (const auto latest = epochs.latest()) return *latest;
    return snapshot ? snapshot->epoch : LeaderEpoch(0);
}

trace::QuorumRole reported_role(const State& state) {
    using trace::QuorumRole;
    switch (state.role) {
        case Role::unattached:
            if (!state.is_voter()) return QuorumRole::observer;
            return state.voted.id == no_node ? QuorumRole::unattached : QuorumRole::voted;
        case Role::prospective:
            return QuorumRole::prospective;
        case Role::candidate:
            return QuorumRole::candidate;
        case Role::follower:
            return state.is_voter() ? QuorumRole::follower : QuorumRole::observer;
        case Role::leader:
            return QuorumRole::leader;
        case Role::resigned:
            return QuorumRole::resigned;
    }
    UNREACHABLE("role {}", static_cast<int>(state.role));
}

std::string_view role_name(const State& state) {
    return trace::spelling(reported_role(state));
}

Raft::Raft(Options options, Opened opened) : options_(std::move(options)) {
    CHECK(!opened.voters.empty(), "the history begins with a voter set, which may be empty");
    state_.self = options_.self;
    state_.can_vote = options_.can_vote;
    state_.log_start = opened.log_start;
    state_.log_end = opened.log_end;
    // The first fetch acknowledges this whole log without a sync. That is safe, because recovery
    // has synced what a crashed process left in the page cache (recovery_segment.cpp).
    state_.synced_end = opened.log_end;
    state_.epochs = std::move(opened.epochs);
    state_.snapshot = opened.snapshot;
    state_.voter_history = std::move(opened.voters);
    // Only a snapshot moves the log start, and a snapshot contains only committed records.
    if (state_.log_start > Offset(0)) state_.high_watermark = state_.log_start;
    if (opened.is_empty && must_ask(state_, options_)) {
        state_.inquiry.emplace(state_.self, state_.voters());
        return;
    }
    if (options_.rules.loss == LossRule::remembers) state_.loss = opened.loss;
    open_quorum(state_, options_, opened.quorum);
}

Effects Raft::step(Instant now, const Event& event) {
    Effects effects;
    Stepper(options_, state_, now, effects).run(event);
    return effects;
}

void Stepper::run(const Event& event) {
    if (state_.is_failed) return;
    std::visit([this](const auto& one) { on(one); }, event);
    if (state_.is_failed) {
        effects_ = {.fatal = effects_.fatal};
        return;
    }
    end_loss_if_restored();
    send_due_requests();
    finish();
}

void Stepper::on(const Start&) {
    end_loss_if_restored();
    const bool is_alone = state_.may_stand() && state_.voters().size() == 1;
    // The only voter is a majority by itself, so it need not wait for a timeout.
    if (is_alone) return become_candidate();
    // This planted mistake resumes the old epoch. A leader that has lost unsynced records would
    // then write others with the same offsets and epoch, and no follower could tell them apart.
    if (state_.role == Role::resigned && options_.rules.restart == RestartRule::leader_again) {
        return become_leader();
    }
    if (state_.role == Role::follower) {
        state_.role_deadline = now_ + options_.timing.fetch_timeout;
        schedule_voter_update();
    } else if (state_.is_voter() || state_.inquiry) {
        state_.role_deadline = now_ + election_timeout();
    }
    if (state_.epoch != state_.saved.epoch) effects_.has_role_changed = true;
}

void Stepper::on(const Tick&) {
    expire_requests();
    if (now_ >= state_.role_deadline) handle_role_timeout();
    if (!is_leader()) return;
    Leading& leading = state_.leading;
    // Check quorum (Raft thesis 6.2). A leader that is cut off from the majority commits nothing.
    // If it stayed leader, its clients would wait there instead of looking for the new one, and the
    // followers that still reach it would go on rejecting pre-votes.
    if (now_ >= leading.quorum_deadline) {
        if (options_.rules.check_quorum == CheckQuorumRule::resigns_when_alone) {
            return become_resigned();
        }
        // Only the planted mistake of CheckQuorumRule gets here, and stays leader.
        leading.quorum_deadline = Instant::never();
    }
    serve_parked_fetches();
    if (leading.change && now_ >= leading.change->deadline)
        fail_change(WireError::request_timed_out);
    std::erase_if(leading.reads, [&](const ParkedRead& read) {
        if (now_ < read.deadline) return false;
        effects_.reply.push_back({read.token, ReadReply{WireError::request_timed_out}});
        return true;
    });
}

void Stepper::on(const Received& event) {
    std::visit([&](const auto& request) { handle_request(event.token, request); }, event.request);
}

void Stepper::on(const Answered& event) {
    const auto at = std::find_if(state_.outstanding.begin(),
                                 state_.outstanding.end(),
                                 [&](const Outstanding& one) { return one.id == event.id; });
    // Only the response to an outstanding request counts. Suppose that, of five voters, only B
    // grants A its vote, but so slowly that A's request expires and A asks again. If both responses
    // counted, A would have three votes with its own, and lead beside the winner of the other three
    // voters. `handle_response` for votes asserts it.
    if (at == state_.outstanding.end()) {
        if (const auto* late = std::get_if<FetchResponse>(&event.response)) {
            handle_late_fetch(event.id, *late);
        }
        return;
    }
    const Outstanding sent = *at;
    state_.outstanding.erase(at);
    std::visit([&](const auto& response) { handle_response(sent, response); }, event.response);
}

void Stepper::on(const Failed& event) {
    const auto at = std::find_if(state_.outstanding.begin(),
                                 state_.outstanding.end(),
                                 [&](const Outstanding& one) { return one.id == event.id; });
    if (at == state_.outstanding.end()) return;
    const NodeId to = at->to;
    state_.outstanding.erase(at);
    back_off(to);
}

// `upto` never covers records that have replaced truncated ones, because the driver lowers it at
// each truncation (MetadataLog::truncate).
void Stepper::on(const Synced& event) {
    // The only write during an inquiry is that of its debt.
    if (state_.inquiry && state_.loss) return end_inquiry();
    if (event.upto <= state_.synced_end) return;
    state_.synced_end = std::min(event.upto, state_.log_end);
    if (is_leader()) advance_high_watermark();
}

void Stepper::expire_requests() {
    std::vector<NodeId> timed_out;
    std::erase_if(state_.outstanding, [&](const Outstanding& one) {
        if (now_ < one.deadline) return false;
        timed_out.push_back(one.to);
        return true;
    });
    for (const NodeId node : timed_out)
        back_off(node);
    std::erase_if(state_.backoffs, [&](const Backoff& one) { return now_ >= one.until; });
}

// Ends every step: saves quorum-state if it has changed, holds back the messages that depend on it,
// and sets the timer.
void Stepper::finish() {
    // Prospective and resigned are not persisted: quorum-state keeps the previous leader. Neither
    // role changes the epoch or the vote, so a restart forgets no promise.
    const bool is_durable_role = state_.role != Role::resigned && state_.role != Role::prospective;
    const QuorumState now{state_.epoch,
                          is_durable_role ? state_.leader : state_.saved.leader,
                          state_.voted};
    if (now != state_.saved && (is_durable_role || state_.epoch != state_.saved.epoch)) {
        CHECK(now.epoch >= state_.saved.epoch || !state_.can_vote, "the epoch never decreases");
        CHECK(now.epoch > state_.saved.epoch || state_.saved.voted.id == no_node ||
                  now.voted.id == state_.saved.voted.id,
              "a node votes once in an epoch");
        state_.saved = now;
        effects_.save = now;
        effects_.has_role_changed = true;
        needs_durable_quorum_state_ = true;
    }
    // A vote must be durable before anyone counts it. Suppose that B grants A its vote in epoch 5,
    // and loses power before the write reaches the disk. After the restart it would grant C its
    // vote in epoch 5, and both A and C would lead. This also holds for a candidate's vote for
    // itself, and for a repeated vote, because the save of the earlier step may not be durable yet.
    // The planted mistake of VoteRule does not wait. The driver asserts the rule in
    // `check_immediate_messages`.
    if (needs_durable_quorum_state_ && options_.rules.vote == VoteRule::persist_before_reply) {
        effects_.sync = true;
        std::move(effects_.send.begin(),
                  effects_.send.end(),
                  std::back_inserter(effects_.send_after_sync));
        std::move(effects_.reply.begin(),
                  effects_.reply.end(),
                  std::back_inserter(effects_.reply_after_sync));
        effects_.send.clear();
        effects_.reply.clear();
    }
    const Instant due = next_deadline();
    if (due == state_.next_wake_up) return;
    state_.next_wake_up = due;
    effects_.wake_at = due;
}

Instant Stepper::next_deadline() const {
    // voter_update_due needs no timer: it is checked after every fetch response.
    Instant due = state_.role_deadline;
    for (const Outstanding& one : state_.outstanding)
        due = std::min(due, one.deadline);
    for (const Backoff& one : state_.backoffs)
        due = std::min(due, one.until);
    if (!is_leader()) return due;
    const Leading& leading = state_.leading;
    due = std::min(due, leading.quorum_deadline);
    for (const Progress& voter : leading.voters) {
        // Otherwise the deadline of the outstanding request or the backoff comes first, see above.
        if (can_send_to(voter.key.id)) due = std::min(due, next_begin_quorum_epoch(voter));
    }
    for (const ParkedFetch& fetch : leading.fetches)
        due = std::min(due, fetch.deadline);
    for (const ParkedRead& read : leading.reads)
        due = std::min(due, read.deadline);
    if (leading.change) due = std::min(due, leading.change->deadline);
    return due;
}

}  // namespace glasslog::raft
