// A leader records the progress of its followers, advances the high watermark, and asks the
// controller to change the ISR.

#include "core/base/check.hpp"
#include "core/replication/partition/fetch_proof.hpp"
#include "core/replication/partition/isr.hpp"
#include "core/replication/partition/stepper.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::replication {

namespace {

constexpr Duration isr_retry = Duration::milliseconds(100);

}  // namespace

// ---------------------------------------------------------------------------------------- progress

// Keeps what is known about the remaining followers. A member of the ISR that has not fetched yet
// gets the full replica.lag.time.max.ms to catch up.
void Stepper::adopt_followers(const Lead& event) {
    std::vector<Follower> followers;
    for (const NodeId node : event.replicas) {
        if (node == event.self) continue;
        const Follower* const known = find_follower(node);
        Follower& added = followers.emplace_back(known == nullptr ? Follower() : *known);
        added.node = node;
        added.is_offline = is_member(event.offline, node);
        added.was_electable |=
            is_member(event.isr, node) || is_member(event.eligible_leader_replicas, node);
        if (known == nullptr && is_member(event.isr, node)) added.caught_up_at = now_;
    }
    state_.followers = std::move(followers);
}

Follower* Stepper::find_follower(NodeId node) {
    const auto at = std::ranges::find(state_.followers, node, &Follower::node);
    return at == state_.followers.end() ? nullptr : &*at;
}

// A Fetch at an offset confirms all records below it. It replaces the previous confirmation, even a
// higher one. Suppose that B confirms 10, loses power, leaves the ISR, and returns with 7 records
// and a new broker epoch. If the 10 stayed, its first Fetch would let it join again, and it could
// be elected without 7 to 9. The property `leader-candidate-complete` checks it.
void Stepper::note_progress(const Fetch& event) {
    Follower* const follower = find_follower(event.reader.node);
    CHECK(follower != nullptr, "only replicas of the partition may fetch as followers");
    CHECK(rules_.fetch_epoch == FetchEpochRule::ignored || event.current_leader_epoch.value() < 0 ||
              event.current_leader_epoch == state_.leader_epoch,
          "a confirmation counts only in its own leader epoch");
    CHECK(event.reader.broker_epoch.value() < 0 ||
              event.reader.broker_epoch >= follower->broker_epoch,
          "a confirmation of an earlier incarnation does not count");
    CHECK(event.offset <= state_.log_end, "a follower confirms only records of this log");
    follower->broker_epoch = event.reader.broker_epoch;
    follower->is_eligible = event.reader.is_eligible;
    follower->log_start = event.log_start;
    if (event.last_fetched_epoch.value() < 0) {
        follower->copies_since = event.expiry.count;
        effects_.has_begun_copy = follower->log_end != event.offset;
    }
    // The copy is over. A follower that is then set back to a backup needs a new one.
    if (event.offset >= event.expiry.end) follower->copies_since.reset();
    follower->log_end = event.offset;
    // Under load a follower never has all records. It keeps up if it has those of its last Fetch.
    if (event.offset >= state_.local_end) {
        follower->caught_up_at = now_;
    } else if (follower->end_then != no_offset && event.offset >= follower->end_then) {
        follower->caught_up_at =
            std::max(follower->caught_up_at.value_or(follower->fetched_at), follower->fetched_at);
    }
    follower->fetched_at = now_;
    follower->end_then = state_.local_end;
    let_join(*follower);
    advance_high_watermark();
    answer_deletes();
    arm_isr_timer();
}

void Stepper::on(const BrokerChanged& event) {
    Follower* const follower = find_follower(event.node);
    if (follower == nullptr) return;
    follower->is_offline = event.is_offline;
    if (follower->log_end == no_offset) return;
    // Suppose that B confirms 10, loses power, and registers again with 7 records. The old
    // confirmation must not make it join, so B is eligible only if its last Fetch came from the
    // registered incarnation. The controller would refuse the old broker epoch, too (propose), but
    // commits would wait for B until then. If either epoch is unknown, this test cannot help.
    follower->is_eligible = event.is_active && may_be_same(follower->broker_epoch, event.epoch);
    let_join(*follower);
    advance_high_watermark();
    answer_deletes();
}

// --------------------------------------------------------------------------------------------- ISR

// A fenced broker is not proposed, because the controller would refuse it. Only one proposal is
// open at a time. A second one would replace the first in `proposed`, although the controller may
// have accepted the first; the high watermark would then stop waiting for its new member. `propose`
// asserts it.
void Stepper::let_join(const Follower& follower) {
    if (state_.proposed || !follower.is_eligible || is_member(state_.isr, follower.node)) return;
    if (!has_committed_records(follower, state_, rules_.join)) return;
    std::vector<NodeId> isr = state_.isr;
    isr.push_back(follower.node);
    propose(std::move(isr));
}

// Proposes to remove the followers that have been behind for too long. They still count until the
// controller agrees: otherwise a leader that is cut off could commit alone, while the controller
// elects one of them. `check_step` asserts it.
void Stepper::shrink_isr() {
    state_.isr_timer = Instant::never();
    if (state_.role == Role::leader && !state_.proposed) {
        std::vector<NodeId> isr = state_.isr;
        for (const Follower& follower : state_.followers) {
            if (!is_caught_up(follower, state_, now_)) std::erase(isr, follower.node);
        }
        if (isr.size() < state_.isr.size()) propose(std::move(isr));
        advance_high_watermark();  // a follower that was about to join may no longer count
    }
    arm_isr_timer();
}

void Stepper::propose(std::vector<NodeId> isr) {
    CHECK(!state_.proposed, "one change of the ISR is open at a time");
    AlterIsr change{state_.leader_epoch, state_.partition_epoch, {}};
    for (const NodeId node : isr) {
        const Follower* const follower = find_follower(node);
        CHECK(follower == nullptr || is_member(state_.isr, node) ||
                  rules_.join == JoinRule::high_watermark ||
                  follower->log_end >= state_.epoch_start,
              "{} would join the ISR without the records of earlier leaders",
              node);

        // The controller rejects a member whose broker epoch is outdated. Otherwise a follower that
        // has returned with an empty disk could join by a request that was sent before its crash
        // (KIP-903). The property `leader-candidate-complete` checks it.
        change.isr.push_back(
            {node, follower == nullptr ? no_broker_epoch : follower->broker_epoch});
    }
    effects_.alter_isr = std::move(change);
    state_.proposed = ProposedIsr{std::move(isr)};
}

// A proposal stays until its outcome is known. Suppose that the controller adds C, its answer is
// lost, and it refuses the repeated request as outdated. If the leader dropped the proposal, it
// would commit records without C, which the controller may elect. So after most errors the proposal
// stays until newer metadata arrives. The property `replication-quorum-superset` checks it.
void Stepper::on(const IsrAltered& event) {
    if (state_.role != Role::leader || !state_.proposed) return;
    // An answer to a request from another leader epoch or partition epoch says nothing about the
    // open proposal. If the late refusal of an older request ended a proposal to add C, the leader
    // would stop waiting for C, which the controller may have accepted. The property
    // `replication-quorum-superset` checks it.
    if (event.leader_epoch != state_.leader_epoch) return;
    if (event.based_on != state_.partition_epoch) return;
    // The controller checks eligibility after the partition epoch, so INELIGIBLE_REPLICA shows that
    // it has not accepted this request. OPERATION_NOT_ATTEMPTED says that the request was not
    // processed. Both end the proposal if this was its only copy.
    if (event.error == WireError::ineligible_replica ||
        event.error == WireError::operation_not_attempted) {
        // A revocation is refused only if a member of the ISR is stopping or gone. The controller
        // raises the partition epoch when it takes that member out, which ends the proposal.
        if (state_.proposed->is_revoked) return;
        if (event.is_retry) return revoke_proposal();
        withdraw_proposal();
        return isr_changed();
    }
    // Only a higher partition epoch makes the controller refuse the remaining copies of the
    // request.
    const bool is_newer = event.partition_epoch > state_.partition_epoch;
    if (event.error == WireError::none && state_.proposed->is_revoked) {
        // Kafka's controller keeps the epoch (docs/reference/limitations.md). The proposal ends
        // anyway, or commits could wait for a fenced broker for ever.
        withdraw_proposal();
        if (!is_newer) return isr_changed();
    }
    if (event.error != WireError::none || !is_newer) return;
    CHECK(is_isr_valid(event.isr, state_.replicas), "the ISR is a subset of the replicas");
    state_.isr = event.isr;
    state_.partition_epoch = event.partition_epoch;
    state_.proposed.reset();
    isr_changed();
}

// The refusal of a retry is not final. Suppose that a request to add C times out, and its retry is
// refused because C is fenced. If the leader went on to commit without C, the first copy could
// arrive after C is unfenced, and C would join without these records. So the proposal still counts,
// and the leader asks for the present ISR. The controller raises the partition epoch for that, and
// then refuses every copy; if a copy comes first, the new metadata has C in the ISR. The property
// `leader-candidate-complete` checks it.
void Stepper::revoke_proposal() {
    AlterIsr change{state_.leader_epoch, state_.partition_epoch, {}};
    for (const NodeId node : state_.isr)
        change.isr.push_back({node, no_broker_epoch});  // nobody joins, so no process is named
    effects_.alter_isr = std::move(change);
    state_.proposed->is_revoked = true;
}

// The followers that could not join may try again with their next Fetch.
void Stepper::withdraw_proposal() {
    for (Follower& follower : state_.followers) {
        const bool was_joining =
            is_member(state_.proposed->isr, follower.node) && !is_member(state_.isr, follower.node);
        if (was_joining) follower.is_eligible = false;
    }
    state_.proposed.reset();
}

void Stepper::isr_changed() {
    effects_.is_isr_changed = true;
    advance_high_watermark();
    // There is one change at a time, so other followers may have waited for this one.
    for (const Follower& follower : state_.followers) {
        if (is_caught_up(follower, state_, now_)) let_join(follower);
    }
    answer_deletes();
    arm_isr_timer();
}

void Stepper::arm_isr_timer() {
    if (state_.role != Role::leader || state_.proposed) return;
    Instant first = Instant::never();
    for (const Follower& follower : state_.followers) {
        const bool counts = is_member(state_.isr, follower.node) ||
                            (follower.is_eligible && is_caught_up(follower, state_, now_));
        if (!counts || follower.log_end >= state_.local_end) continue;
        const Instant since = follower.caught_up_at.value_or(now_);
        first = std::min(first, since + state_.config.replica_lag_max);
    }
    // The timer never fires at once, because the controller may just have refused this change.
    if (first != Instant::never()) first = std::max(first, now_) + isr_retry;
    arm(Timer::isr, state_.isr_timer, first);
}

// ---------------------------------------------------------------------------------- high watermark

void Stepper::advance_high_watermark() {
    const Offset before = state_.high_watermark;
    if (state_.role == Role::leader) {
        // Nothing is committed while the ISR is smaller than min.insync.replicas (KIP-966). Suppose
        // that B drops out and leaves A alone. The controller keeps B as an eligible leader
        // replica. If A committed further records and then lost its disk, B would be elected
        // without them. The planted mistake MinIsrRule::ignored does so. The property
        // `min-isr-respected` checks it.
        const bool may_commit =
            has_enough_replicas(state_) || rules_.min_isr == MinIsrRule::ignored;
        // The high watermark never falls, although replicated_end() does: a follower that begins to
        // count can be behind, or may not have fetched yet. Consumers would see the end of the log
        // move back. `check_step` asserts it.
        if (may_commit) {
            state_.high_watermark = std::max(before, replicated_end(state_, rules_, now_));
        }
    } else {
        // A follower adopts the leader's high watermark only as far as it has the records itself.
        // With 7 records and a high watermark of 10, it would offer consumers three offsets that it
        // cannot read, and could move its log start beyond its log end. `check_invariants` asserts
        // it.
        state_.high_watermark =
            std::max(before, std::min(state_.leader_high_watermark, state_.local_end));
    }
    CHECK(state_.high_watermark <= state_.log_end,
          "committed {}, log end {}",
          state_.high_watermark,
          state_.log_end);
    if (state_.high_watermark != before) {
        effects_.high_watermark_moved = state_.high_watermark;
        const std::uint64_t bytes = drop_committed();
        state_.unstable_bytes += bytes;
        notify_watchers(IsolationLevel::read_uncommitted, bytes);
    }
    answer_produces();
}

// Forgets the batches that are committed, and returns their size in bytes. That is at least 1,
// because merged batches are counted when all of them are committed.
std::uint64_t Stepper::drop_committed() {
    std::uint64_t bytes = 0;
    while (!state_.uncommitted.empty() && state_.uncommitted.front().end <= state_.high_watermark) {
        bytes += state_.uncommitted.front().size_bytes;
        state_.uncommitted.pop_front();
    }
    bytes = std::max<std::uint64_t>(bytes, 1);
    state_.committed_bytes += bytes;
    return bytes;
}

}  // namespace glasslog::replication
