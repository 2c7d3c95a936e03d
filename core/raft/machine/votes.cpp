// Responses to Vote, BeginQuorumEpoch and EndQuorumEpoch requests: KIP-595 and KIP-996.
// docs/explanation/raft.md, "Votes".

#include "core/base/check.hpp"
#include "core/base/random.hpp"
#include "core/raft/machine/quorum.hpp"
#include "core/raft/machine/stepper.hpp"
#include "core/raft/machine/vote_judge.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::raft {

// Version 0 of the request has no voter field: then every receiver is addressed.
bool Stepper::is_addressed_to_self(const ReplicaKey& voter) const {
    return voter.id == no_node || is_self(voter);
}

// The directory id identifies the disk (KIP-853). Suppose that A and B have committed x, and B's
// disk is replaced by an empty one. If B answered as its former self, it would vote for C, which
// lacks x, and C would lead without x. C's request names the old directory, so B refuses it. The
// property `leader-completeness` checks it. A static quorum knows no directory ids and sends zero,
// so it relies on the inquiry (empty_voter.cpp).
bool Stepper::is_self(const ReplicaKey& voter) const {
    return voter.id == state_.self.id &&
           (voter.directory.is_zero() || voter.directory == state_.self.directory);
}

void Stepper::handle_request(RequestToken token, const VoteRequest& request) {
    detect_forgery(request.candidate.id, request.epoch);
    const WireError error = vote_error(request);
    if (error != WireError::none) return reply(token, VoteResponse{error, view(), false});
    if (state_.inquiry) take_candidacy(request);
    if (state_.inquiry)
        return reply(token, VoteResponse{WireError::broker_not_available, view(), false});
    // A pre-vote changes no epoch and binds nobody. A real vote request from a higher epoch ends
    // this node's epoch even if it is refused, so after a forgery the candidate is asked first
    // (forged_requests.cpp). An enormous epoch counts as a forgery, so this path does not need
    // enter_epoch_gradually().
    if (!request.is_pre_vote && request.epoch > state_.epoch && distrusts_requests()) {
        const WireError unverified = verify_with(request.candidate.id);
        return reply(token, VoteResponse{unverified, view(), false});
    }
    if (!request.is_pre_vote && request.epoch > state_.epoch) become_unattached(request.epoch);

    const bool is_granted = grants_vote(request);
    // A node with a shorter log has lost the leader, too. It may have rejected our pre-vote before
    // it noticed that; without a second request, both would wait for their election timeouts.
    if (request.is_pre_vote && !is_granted && state_.role == Role::prospective)
        std::erase(state_.election.rejected, request.candidate.id);
    if (is_granted && !request.is_pre_vote) {
        CHECK(request.epoch == state_.epoch, "a vote counts in the epoch of the voter");
        CHECK(state_.voted.id == no_node || state_.voted.id == request.candidate.id,
              "a node votes once in an epoch");
        const LeaderEpoch own_last_epoch = state_.last_epoch();
        const bool is_behind =
            request.last_epoch < own_last_epoch ||
            (request.last_epoch == own_last_epoch && request.end < state_.log_end);
        CHECK(!is_behind || defers_to(request.candidate.id) || state_.voted.id != no_node ||
                  options_.rules.judge != nullptr ||
                  options_.rules.vote_log == VoteLogRule::any_log,
              "a vote goes to a log that is at least as new");
        CHECK(state_.voted.id != no_node || covers_loss(request),
              "a vote goes to a log that has what this node has lost");
        needs_durable_quorum_state_ = true;
        if (state_.voted.id == no_node) effects_.has_role_changed = true;
        state_.voted = request.candidate;
        if (state_.role == Role::prospective) {
            become_unattached(state_.epoch);
        }
        // Granting a vote resets the election timeout, so that the candidate has time to win.
        if (state_.role == Role::unattached && state_.is_voter()) {
            state_.role_deadline = now_ + election_timeout();
        }
    }
    reply(token, VoteResponse{WireError::none, view(), is_granted});
    if (!is_granted) stand_if_still_needed(request);
}

WireError Stepper::vote_error(const VoteRequest& request) const {
    // A candidate has just raised its epoch, so its log cannot contain that epoch yet.
    const bool is_possible = request.candidate.id >= NodeId(0) && request.epoch >= LeaderEpoch(0) &&
                             request.epoch <= epoch_max && request.end >= Offset(0) &&
                             request.last_epoch >= LeaderEpoch(0) &&
                             (request.is_pre_vote ? request.last_epoch <= request.epoch
                                                  : request.last_epoch < request.epoch);
    if (!is_possible) return WireError::invalid_request;
    // A node remembers only the vote of its current epoch. If B voted for A in epoch 5, moved on to
    // epoch 6, and then granted C's delayed request of epoch 5, it would have voted twice in epoch
    // 5. `handle_request` asserts it. C would not win by that vote, because of a second defence:
    // the response names epoch 6, which ends C's election before it counts the vote.
    if (request.epoch < state_.epoch) return WireError::fenced_leader_epoch;
    if (!is_addressed_to_self(request.voter)) return WireError::invalid_voter_key;
    // A node without a voter set may have a replaced disk, so the request must name the disk.
    // Suppose that A and B have committed the upgrade to dynamic voters, and B loses its disk. C
    // has missed the upgrade, and asks by node id alone. With B's vote, C would lead without the
    // committed records (docs/explanation/raft.md, "From static to dynamic voters"). The property
    // `leader-completeness` checks it.
    const bool names_disk = !request.voter.directory.is_zero();
    if (!names_disk && state_.voters().size() == 0) return WireError::invalid_voter_key;
    return WireError::none;
}

// The election restriction (Raft paper 5.4.1). Suppose that A and B have committed x, and C lacks
// it. C needs the vote of A or B, and both refuse it here; as leader it would make them truncate x.
// The last epoch counts before the length, because a deposed leader can have a long tail of records
// that were never committed, in place of those that were. A log that passes has x: either the same
// leader wrote both last records, and it is at least as long, or it ends with the record of a later
// leader, which had x by this very rule. `handle_request` asserts it.
bool Stepper::is_up_to_date(const VoteRequest& request) const {
    if (!covers_loss(request)) return false;
    if (defers_to(request.candidate.id)) return true;
    // This planted mistake votes for any log.
    if (options_.rules.vote_log == VoteLogRule::any_log) return true;
    const bool is_as_new =
        LogTail{request.last_epoch, request.end} >= LogTail{state_.last_epoch(), state_.log_end};
    VoteJudge* const judge = options_.rules.judge;
    return judge == nullptr ? is_as_new : judge->grants(request, state_, is_as_new, now_);
}

// The candidate need not be in this node's voter set. A voter that was just added may be needed as
// leader before this node has the record that adds it.
bool Stepper::grants_vote(const VoteRequest& request) const {
    if (request.is_pre_vote) {
        switch (state_.role) {
            case Role::leader:
                return false;
            case Role::follower:
                // A follower with a working leader must not help to disrupt it (KIP-996). Otherwise
                // one node with a bad link could force an election at each of its timeouts.
                return (!state_.has_fetched || state_.is_leader_gone) && is_up_to_date(request);
            case Role::unattached:
            case Role::prospective:
            case Role::candidate:
            case Role::resigned:
                return is_up_to_date(request);
        }
    }
    // A node has one vote in an epoch. The majorities of two candidates share a voter, so both
    // could win only if that voter granted two. `finish` asserts it. The candidate that has the
    // vote gets it again, because the first response may have been lost; the logs were compared
    // then. The saved vote of a static quorum has no directory, so after a restart the id suffices.
    const bool is_repeat =
        state_.voted.id == request.candidate.id &&
        (state_.voted.directory.is_zero() || state_.voted.directory == request.candidate.directory);
    switch (state_.role) {
        case Role::unattached:
        case Role::prospective:
            if (state_.voted.id != no_node) return is_repeat;
            // If the epoch has a leader, its election is over and no other candidate can win it.
            return state_.leader == no_node && is_up_to_date(request);
        case Role::follower:
            return is_repeat;
        case Role::candidate:
        case Role::leader:
        case Role::resigned:
            return false;  // it has voted for itself in this epoch
    }
    return false;
}

void Stepper::handle_request(RequestToken token, const BeginQuorumEpochRequest& request) {
    const auto respond = [&](WireError error) {
        reply(token, BeginQuorumEpochResponse{error, view()});
    };
    detect_forgery(request.view.leader, request.view.epoch);
    if (request.view.epoch < state_.epoch) return respond(WireError::fenced_leader_epoch);
    if (!names_another_leader(request.view)) return respond(WireError::invalid_request);
    if (!is_addressed_to_self(request.voter)) return respond(WireError::invalid_voter_key);
    if (state_.inquiry) return respond(WireError::broker_not_available);
    if (distrusts_requests()) return respond(verify_with(request.view.leader));
    const bool is_known_leader = state_.role == Role::prospective &&
                                 request.view.epoch == state_.epoch &&
                                 request.view.leader == state_.leader;
    if (is_known_leader) {
        become_follower(request.view);
    } else {
        maybe_transition(request.view);
    }
    respond(WireError::none);
}

void Stepper::handle_response(const Outstanding& sent, const BeginQuorumEpochResponse& response) {
    maybe_transition(response.view);
    if (!is_leader() || state_.epoch != sent.epoch) return;
    if (response.error != WireError::none) return;  // sent again later
    for (Progress& voter : state_.leading.voters) {
        if (voter.key.id == sent.to) voter.has_acknowledged = true;
    }
}

// Successors start their pre-votes one after the other, so that they do not split the votes
// (KIP-595). The delay doubles with each rank; beyond 30 ranks, the shift would leave no delay.
Duration Stepper::succession_delay(const std::vector<ReplicaKey>& successors) const {
    const auto at = std::find(successors.begin(), successors.end(), state_.self);
    const Duration max = options_.timing.election_backoff_max;
    if (at == successors.end() || successors.size() > 30) return max;
    if (at == successors.begin()) return Duration();
    const std::int64_t first = max.nanoseconds() >> (successors.size() - 1);
    return std::min(max, Duration::nanoseconds(first << (at - successors.begin())));
}

void Stepper::handle_request(RequestToken token, const EndQuorumEpochRequest& request) {
    const auto respond = [&](WireError error) {
        reply(token, EndQuorumEpochResponse{error, view()});
    };
    detect_forgery(request.view.leader, request.view.epoch);
    if (request.view.epoch < state_.epoch) return respond(WireError::fenced_leader_epoch);
    if (!names_another_leader(request.view)) return respond(WireError::invalid_request);
    if (state_.inquiry) return respond(WireError::broker_not_available);
    if (distrusts_requests()) return respond(verify_with(request.view.leader));
    maybe_transition(request.view);
    const bool is_from_leader = state_.role == Role::follower &&
                                state_.epoch == request.view.epoch &&
                                state_.leader == request.view.leader && state_.is_voter();
    if (is_from_leader) {
        const Duration delay = succession_delay(request.successors);
        state_.is_leader_gone = true;
        state_.role_deadline = std::min(state_.role_deadline, now_ + delay);
    }
    respond(WireError::none);
}

void Stepper::handle_response(const Outstanding& sent, const EndQuorumEpochResponse& response) {
    std::erase(state_.unnotified_voters, sent.to);
    maybe_transition(response.view);
}

}  // namespace glasslog::raft
