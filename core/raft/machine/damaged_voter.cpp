// A voter whose disk has lost synced records, or cannot read them. Source: Alagappan and others,
// "Protocol-Aware Recovery for Consensus-Based Storage", 2018; docs/explanation/raft.md, "Damage".

#include "core/raft/machine/quorum.hpp"
#include "core/raft/machine/stepper.hpp"

namespace glasslog::raft {

// A leader that cannot read its log can neither serve followers nor become the active controller.
// The votes of such a node need no care, because it still knows where its log ends.
void Stepper::on(const Readability& event) {
    state_.is_unreadable = !event.is_readable;
    if (event.is_readable) return resume_standing();
    if (is_leader()) return become_resigned();
    if (state_.role == Role::prospective) return abandon_pre_vote();
    if (state_.role == Role::candidate) become_unattached(state_.epoch);
}

// Suppose that A and B have committed x, and A loses x. If A compared candidates with what it has
// left, it would vote for C, which lacks x, and C would make B truncate it. So A grants only the
// votes that it would have granted with its whole log. The property `leader-completeness` checks
// it. Of two voters, each has every committed record, so the partner must only reach the end
// that is known to be committed. Otherwise an uncommitted record that only this node had would
// prevent all elections.
bool Stepper::covers_loss(const VoteRequest& request) const {
    if (!state_.loss) return true;
    if (request.candidate.id == state_.loss->partner)
        return request.end >= state_.loss->committed_end;
    return LogTail{request.last_epoch, request.end} >= state_.loss->tail;
}

// What is left of the log can still be longer than the partner's, by uncommitted records. This node
// does not stand, so nobody would be elected if it refused its vote.
bool Stepper::defers_to(NodeId candidate) const {
    return state_.loss && candidate == state_.loss->partner && state_.voters().size() == 2 &&
           state_.is_voter();
}

// A log that is as up to date as the lost one has the same records, or those of a later leader,
// which had all that were committed. It must be durable, because the driver forgets the loss.
void Stepper::end_loss_if_restored() {
    if (!state_.loss || state_.synced_end < state_.log_end) return;
    if (LogTail{state_.last_epoch(), state_.log_end} < state_.loss->tail) return;
    state_.loss.reset();
    resume_standing();
}

// This ends a loss of unknown length while its leader stays in office. A response without records
// shows that this log is the leader's whole log, which has all that this node has acknowledged to
// it. The high watermark would not do: the leader may yet commit on an earlier acknowledgement.
void Stepper::end_loss_if_caught_up(const FetchResponse& response) {
    const bool is_durable = state_.synced_end >= state_.log_end || !state_.can_vote;
    if (!state_.loss || !response.batches.empty() || !is_durable) return;
    state_.loss.reset();
    resume_standing();
}

void Stepper::resume_standing() {
    if (state_.may_stand() && !is_leader() && state_.role_deadline == Instant::never())
        state_.role_deadline = now_ + election_timeout();
}

}  // namespace glasslog::raft
