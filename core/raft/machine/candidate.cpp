// When a voter starts a pre-vote and an election, and how it counts the votes: KIP-595 and KIP-996.
// docs/explanation/raft.md, "Votes".

#include "core/base/check.hpp"
#include "core/base/random.hpp"
#include "core/raft/machine/quorum.hpp"
#include "core/raft/machine/stepper.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::raft {

void Stepper::handle_role_timeout() {
    CHECK(!is_leader(), "a leader has no election timeout");
    state_.role_deadline = Instant::never();
    if (state_.inquiry) {
        state_.inquiry->end_patience();
        return conclude_inquiry();
    }
    if (state_.role == Role::unattached && may_finish_removal()) return become_prospective();
    if (!state_.may_stand()) {
        // The leader does not respond: discover_leader() asks the other nodes.
        if (state_.role == Role::follower) state_.is_leader_gone = true;
        // A leader that removed itself: the next leader has a higher epoch.
        if (state_.role == Role::resigned) become_unattached(state_.epoch + 1);
        // A removed voter looks for a leader before it stands again.
        if (state_.role == Role::prospective) abandon_pre_vote();
        if (state_.role == Role::candidate) become_unattached(state_.epoch);
        return;
    }
    switch (state_.role) {
        case Role::unattached:
        case Role::follower:
            return become_prospective();
        case Role::candidate:
            ++state_.election.retries;
            return become_prospective();
        case Role::prospective:
            return abandon_pre_vote();
        case Role::resigned:
            // The other nodes still name this one as the leader of its epoch, so it moves on.
            return become_unattached(state_.epoch + 1);
        case Role::leader:
            return;
    }
}

// Fast detection: the leader's process has ended. Its followers notice this within a round trip,
// start a pre-vote after a short random delay, and grant each other pre-votes.
void Stepper::on(const Refused& event) {
    const Duration delay_max = options_.timing.fast_election_delay_max;
    if (delay_max <= Duration() || state_.role != Role::follower || event.node != state_.leader)
        return;
    if (std::exchange(state_.is_leader_gone, true) || !state_.is_voter()) return;
    const std::uint64_t drawn = draw();
    const Duration delay = Duration::nanoseconds(between(drawn, 0, delay_max.nanoseconds()));
    state_.role_deadline = std::min(state_.role_deadline, now_ + delay);
}

// Asks whether this node could win, without raising any epoch (KIP-996). Without this pre-vote, a
// node that is cut off would raise its epoch at every timeout, and on its return that epoch would
// depose a working leader. The property `no-disruption` checks it.
void Stepper::become_prospective() {
    CHECK(state_.may_stand() || may_finish_removal(),
          "no observer or damaged voter starts a pre-vote");
    CHECK(!is_leader(), "a leader starts no election");
    // This planted mistake skips the pre-vote.
    if (options_.rules.pre_vote == PreVoteRule::none) return become_candidate();
    leave_role(WireError::not_leader_or_follower);
    state_.role = Role::prospective;
    state_.election.granted.push_back(state_.self.id);
    state_.role_deadline = now_ + election_timeout();
    count_votes();
}

void Stepper::become_candidate() {
    CHECK(state_.may_stand() || may_finish_removal(),
          "no observer or damaged voter becomes a candidate");
    CHECK(!is_leader(), "a leader starts no election");
    leave_role(WireError::not_leader_or_follower);
    state_.role = Role::candidate;
    // Each election has a new epoch, in which this node has not voted yet. It spends that vote on
    // itself; finish() makes both durable before the requests are sent.
    state_.epoch = state_.epoch + 1;
    state_.voted = state_.self;
    state_.leader = no_node;
    state_.leader_endpoints.clear();
    state_.has_fetched = false;
    state_.is_leader_gone = false;
    state_.election.granted.push_back(state_.self.id);
    state_.role_deadline = now_ + election_timeout();
    count_votes();
}

// The pre-vote was lost or timed out: return to the last known leader, which may still be alive.
void Stepper::abandon_pre_vote() {
    if (state_.leader == no_node) return become_unattached(state_.epoch);
    const bool is_gone = state_.is_leader_gone;
    become_follower(view());
    if (!is_gone) return;
    ++state_.election.retries;
    state_.is_leader_gone = true;
    state_.role_deadline = now_ + election_backoff();
}

void Stepper::handle_response(const Outstanding& sent, const VoteResponse& response) {
    const Role role_before = state_.role;
    maybe_transition(response.view);
    // A vote counts only in the election that asked for it. A voter that granted it in epoch 5 is
    // free to vote for another candidate in epoch 6. If it counted in epoch 6, too, both candidates
    // could reach a majority with that one voter. This is the second defence: leave_role() abandons
    // the requests of an election, so their responses do not get here. What does get here is a
    // response that has itself just ended the election, by naming a leader or a higher epoch.
    if (state_.role != role_before || state_.epoch != sent.epoch) return;
    if (state_.role != Role::prospective && state_.role != Role::candidate) return;
    if (response.error != WireError::none) return back_off(sent.to);
    CHECK(std::ranges::count(state_.election.granted, sent.to) == 0, "a vote counts once");
    auto& side = response.is_granted ? state_.election.granted : state_.election.rejected;
    side.push_back(sent.to);
    count_votes();
}

void Stepper::count_votes() {
    CHECK(state_.role == Role::prospective || state_.role == Role::candidate);
    const VoterSet& voters = state_.voters();
    // Only current voters count. Suppose that A has B's vote among {A, B, C, D, E} when it finishes
    // installing a snapshot with the voters {A, C, D}. Two votes are then a majority, but if B's
    // counted, A would lead while C and D could elect another leader in the same epoch.
    const auto count = [&](const std::vector<NodeId>& nodes) {
        return static_cast<std::size_t>(std::count_if(nodes.begin(), nodes.end(), [&](NodeId id) {
            return voters.find(id) != nullptr;
        }));
    };
    const bool is_won = count(state_.election.granted) >= voters.majority();
    const bool is_lost = count(state_.election.rejected) > voters.size() - voters.majority();
    CHECK(!is_won || !is_lost, "a voter answers once in an election");
    if (is_won) return state_.role == Role::prospective ? become_candidate() : become_leader();
    if (!is_lost) return;
    if (state_.role == Role::prospective) return abandon_pre_vote();
    state_.role_deadline = std::min(state_.role_deadline, now_ + election_backoff());
}

// The candidate and then its voters save their votes. If their disks need longer than the timeout
// for that, every election fails. So the timeout grows after many epochs without a record.
Duration Stepper::election_timeout() {
    const std::int64_t failed_count =
        std::int64_t{state_.epoch.value()} - state_.last_epoch().value();
    const std::int64_t factor = std::clamp<std::int64_t>(failed_count / 4, 1, 3);
    const std::int64_t base = options_.timing.election_timeout.nanoseconds() * factor;
    const std::uint64_t drawn = draw();
    return Duration::nanoseconds(base + between(drawn, 0, base));
}

// A random time up to min(100 ms * 2^retries, election_backoff_max), and at least retry_backoff, so
// that two candidates that split the vote do not start again at the same time.
Duration Stepper::election_backoff() {
    const std::uint32_t power = std::min<std::uint32_t>(state_.election.retries, 20);
    const std::int64_t max = options_.timing.election_backoff_max.nanoseconds();
    const std::uint64_t drawn = draw();
    const std::int64_t step = Duration::milliseconds(100).nanoseconds();
    const std::int64_t longest = std::min(max, step << power);
    const std::int64_t shortest = std::min(options_.timing.retry_backoff.nanoseconds(), longest);
    return Duration::nanoseconds(between(drawn, shortest, longest));
}

std::uint64_t Stepper::draw() {
    const auto epoch = static_cast<std::uint64_t>(state_.epoch.value());
    return StableHash().add(options_.seed).add(epoch).add(++state_.draw_count).value();
}

}  // namespace glasslog::raft
