// Role transitions, and the timeout that each role starts. docs/explanation/raft.md, "Roles", has
// the complete table.

#include "core/base/check.hpp"
#include "core/base/random.hpp"
#include "core/raft/machine/stepper.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::raft {

View Stepper::view() const {
    return {state_.epoch, state_.leader, state_.leader_endpoints};
}

// Completes waiting requests with the error `why`, and resets the state of the current role.
void Stepper::leave_role(WireError why) {
    if (is_leader()) {
        const FetchResponse head = new_fetch_response();
        for (const ParkedFetch& fetch : state_.leading.fetches) {
            FetchResponse response = head;
            response.error = why;
            reply(fetch.token, std::move(response));
        }
        for (const ParkedRead& read : state_.leading.reads)
            effects_.reply.push_back({read.token, ReadReply{why}});
        fail_change(why);
        state_.leading = {};
    }
    state_.election.granted.clear();
    state_.election.rejected.clear();
    state_.unnotified_voters.clear();
    // A partly fetched snapshot is abandoned, because each node writes its own file, and the next
    // leader's bytes would not continue it. After the last piece, the driver goes on in any role
    // and replaces the log, so the node must remember that and take no records meanwhile. It would
    // acknowledge them, and then discard those above the snapshot with the old log.
    // `append_fetched` asserts it. As a second defence, `Driver::install_snapshot` keeps the log if
    // the machine has forgotten the installation.
    if (state_.snapshot_fetch && !state_.snapshot_fetch->is_installing)
        state_.snapshot_fetch.reset();
    // The requests of the former role are abandoned, so that the new role need not wait for them,
    // and their responses match nothing. A granted pre-vote looks like a granted vote, but binds
    // nobody: a candidate that counted a late one could win without a majority. The handlers of
    // votes and fetches also compare the epoch of the request, so either defence alone is enough.
    // The property `election-safety` checks the outcome.
    state_.outstanding.clear();
    state_.backoffs.clear();
    state_.voter_update_due = Instant::never();
    effects_.has_role_changed = true;
}

void Stepper::become_unattached(LeaderEpoch epoch) {
    CHECK(epoch >= state_.epoch, "the epoch never decreases");
    CHECK(!is_leader() || epoch > state_.epoch, "a leader leaves its epoch only by resigning");
    // A higher epoch does not restart a running timeout. Otherwise a candidate that cannot win
    // could keep the nodes that can from ever starting an election.
    const bool keeps_deadline = !is_leader() && state_.role_deadline != Instant::never() &&
                                state_.role_deadline > now_ && state_.role != Role::resigned;
    leave_role(WireError::not_leader_or_follower);
    state_.role = Role::unattached;
    // The vote lasts as long as the epoch. A node that votes for A, times out and loses its
    // pre-vote returns here in the same epoch; if that cleared the vote, it could vote for B as
    // well. `finish` asserts it.
    if (epoch > state_.epoch) state_.voted = {};
    state_.epoch = epoch;
    state_.leader = no_node;
    state_.leader_endpoints.clear();
    state_.has_fetched = false;
    state_.is_leader_gone = false;
    if (!state_.is_voter()) {
        state_.role_deadline = Instant::never();
    } else if (!keeps_deadline) {
        state_.role_deadline = now_ + election_timeout();
    }
}

void Stepper::become_leader() {
    CHECK(state_.is_voter() || may_finish_removal(), "an observer is not elected");
    CHECK(!is_leader(), "a leader is elected once in an epoch");
    CHECK(state_.voted.id == state_.self.id, "a leader has voted for itself");
    CHECK(state_.role == Role::candidate || options_.rules.restart == RestartRule::leader_again,
          "only a candidate wins, so no node leads an epoch twice");
    std::vector<NodeId> granting = state_.election.granted;
    std::sort(granting.begin(), granting.end());
    leave_role(WireError::not_leader_or_follower);
    state_.role = Role::leader;
    state_.leader = state_.self.id;
    state_.leader_endpoints = options_.endpoints;
    state_.election.retries = 0;
    state_.role_deadline = Instant::never();
    state_.leading = {};
    state_.leading.epoch_start = state_.log_end;
    rebuild_progress();
    renew_quorum_deadline();
    append_leader_change(std::move(granting));
}

void Stepper::become_follower(const View& view) {
    CHECK(view.epoch >= state_.epoch || can_return_to(view.epoch), "the epoch never decreases");
    CHECK(!is_leader() || view.epoch > state_.epoch, "an epoch has one leader");
    CHECK(view.leader != no_node, "a follower has a leader");
    CHECK(view.leader != state_.self.id, "a node does not follow itself");
    leave_role(WireError::not_leader_or_follower);
    state_.role = Role::follower;
    // As in become_unattached(), the vote lasts as long as the epoch.
    if (view.epoch > state_.epoch) state_.voted = {};
    const bool is_same = view.epoch == state_.epoch && view.leader == state_.leader;
    state_.epoch = view.epoch;
    state_.leader = view.leader;
    if (!is_same || !view.endpoints.empty()) state_.leader_endpoints = view.endpoints;
    if (state_.leader_endpoints.empty()) {
        if (const Voter* voter = state_.voters().find(view.leader))
            state_.leader_endpoints = voter->endpoints;
    }
    state_.has_fetched = false;
    state_.is_leader_gone = false;
    state_.role_deadline = now_ + options_.timing.fetch_timeout;
    schedule_voter_update();
}

// Schedules the next comparison of this voter with its entry in the log (send_voter_change).
void Stepper::schedule_voter_update() {
    const bool is_static = state_.kraft_version() < dynamic_voters;
    state_.has_reported_itself = false;
    state_.voter_update_due = is_static ? now_ : now_ + options_.timing.fetch_timeout * 3;
}

void Stepper::become_resigned() {
    CHECK(is_leader(), "only a leader resigns");
    const std::vector<Progress> voters = std::move(state_.leading.voters);
    leave_role(WireError::not_leader_or_follower);
    state_.role = Role::resigned;
    state_.leader = no_node;
    state_.leader_endpoints.clear();
    for (const Progress& voter : voters)
        state_.unnotified_voters.push_back(voter.key.id);
    state_.role_deadline = now_ + election_timeout();
}

// True when the view has a valid epoch and a leader other than this node. A node never leads
// because others say that it does: after a restart it may have lost unsynced records of that epoch,
// and would write different ones at their offsets. `become_follower` and `become_leader` assert it.
bool Stepper::names_another_leader(const View& view) const {
    return view.leader >= NodeId(0) && view.leader != state_.self.id && view.epoch <= epoch_max;
}

// Returns true if the epoch is too far above this node's epoch to enter it because of one message.
// The node has then moved towards it, and the next messages do the rest. A message that names an
// enormous epoch, by mistake or by intent, can therefore not prevent further elections.
bool Stepper::enter_epoch_gradually(LeaderEpoch epoch) {
    const LeaderEpoch highest = highest_epoch_after(state_.epoch);
    if (epoch <= highest) return false;
    if (highest > state_.epoch) become_unattached(highest);
    return true;
}

// A broker has no vote, so it may follow the leader of a lower epoch, if its log has no records of
// a higher one. Otherwise a single response from a server outside the quorum could keep it out of
// the quorum forever. A voter must never go back, because it could vote in that epoch again.
// `finish` asserts it.
bool Stepper::can_return_to(LeaderEpoch epoch) const {
    const bool has_no_leader = state_.role == Role::unattached || state_.is_leader_gone;
    return !state_.can_vote && has_no_leader && epoch >= state_.last_epoch();
}

// Handles the epoch and leader that a response or a leader's announcement names. The higher epoch
// wins, and a voter never follows the leader of a lower one. Suppose that B votes for C in epoch 6,
// then returns to leader A of epoch 5 and acknowledges x. A commits x, and C, elected with B's
// vote, overwrites it. `finish` asserts that the epoch of a voter never decreases.
void Stepper::maybe_transition(const View& view) {
    if (view.epoch > epoch_max || enter_epoch_gradually(view.epoch)) return;
    const bool is_other = names_another_leader(view);
    if (view.epoch > state_.epoch) {
        return is_other ? become_follower(view) : become_unattached(view.epoch);
    }
    if (!is_other) return;
    if (view.epoch < state_.epoch) {
        if (can_return_to(view.epoch)) return become_follower(view);
        // A removed voter whose vote requests were lost is ahead of a leader that no longer writes
        // to it. Only an election brings them into one epoch again.
        const bool has_stood = state_.role == Role::unattached && state_.voted == state_.self;
        if (has_stood && may_finish_removal()) become_candidate();
        return;
    }
    switch (state_.role) {
        case Role::unattached:
        case Role::candidate:
            return become_follower(view);
        case Role::prospective:
            // If the leader is known, it has not responded. Other nodes that still name it do not
            // end the pre-vote; only its own BeginQuorumEpoch request does.
            if (state_.leader == no_node) become_follower(view);
            return;
        case Role::follower:
            // An observer that was looking for a new leader has found one: it fetches again.
            if (!state_.may_stand() && state_.is_leader_gone) {
                // That is the leader which has just refused it, and would do so again at once.
                if (view.leader == state_.leader) {
                    become_follower(view);
                    return back_off(view.leader);
                }
                // An epoch has a second leader if the voters have lost their disks. Its records
                // would seem to continue those of the first, so only a log without any starts over.
                if (state_.last_epoch() < state_.epoch) become_unattached(state_.epoch);
                return;
            }
            if (view.leader == state_.leader && !view.endpoints.empty()) {
                state_.leader_endpoints = view.endpoints;
            }
            return;
        case Role::leader:
        case Role::resigned:
            return;
    }
}

}  // namespace glasslog::raft
