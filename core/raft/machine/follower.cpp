// Replication on a follower: appends the batches of a fetch response, or truncates the log where it
// diverges from the leader's log. KIP-595; docs/explanation/raft.md, "Fetch".

#include "core/base/check.hpp"
#include "core/raft/machine/quorum.hpp"
#include "core/raft/machine/stepper.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::raft {

void Stepper::handle_response(const Outstanding& sent, const FetchResponse& response) {
    if (state_.inquiry) return take_answer(sent, response);
    const bool was_following = state_.role == Role::follower && sent.to == state_.leader;
    maybe_transition(response.view);
    await_leader_after_removal();
    // Records are taken only from the leader of the current epoch, in response to a fetch of that
    // epoch. The late response of a deposed leader could make this node truncate records that the
    // new leader has counted; leave_role() already discards such responses, so this is the second
    // defence. It is the only one for a fetch that merely asked who leads, and for a response that
    // has itself just changed the epoch. `append_fetched` asserts the epoch.
    if (!was_following || state_.role != Role::follower || state_.epoch != sent.epoch) {
        if (response.error != WireError::none || state_.is_leader_gone) back_off(sent.to);
        return;
    }
    // A leader that has resigned never leads this epoch again, and notifies only the voters. If it
    // has left the quorum, it does not hear of its successor either. A ZooKeeper server that went
    // on waiting for it would keep its clients without renewing their sessions.
    if (response.error == WireError::not_leader_or_follower && !state_.is_voter()) {
        state_.is_leader_gone = true;
        // If that leader was emptied, it may owe a record that only this removed voter has. The
        // others go on naming it as the leader, so await_leader_after_removal() would never stand.
        if (may_finish_removal()) return become_prospective();
    }
    // With an error, or from another epoch, the response shows neither that the logs were compared
    // nor that the leader still leads, so it does not postpone the election either.
    if (response.error != WireError::none || response.view.epoch != state_.epoch) {
        return back_off(sent.to);
    }
    state_.has_fetched = true;
    state_.is_leader_gone = false;
    state_.election.retries = 0;
    state_.role_deadline = now_ + options_.timing.fetch_timeout;
    // The log is about to be replaced, so records that were appended here would be discarded. An
    // observer may have sent this fetch only to find the leader.
    if (state_.snapshot_fetch && state_.snapshot_fetch->is_installing) return;
    // The high watermark of this response must be ignored. Suppose that this node has x at offset
    // 9, and the leader has committed y there. With a high watermark of 10, it would apply x. The
    // property `state-machine-safety` checks it.
    if (response.diverging) {
        // This planted mistake adopts it all the same.
        if (options_.rules.follower_commit == FollowerCommitRule::any_answer) {
            update_follower_high_watermark(response.high_watermark);
        }
        truncate(truncation_point(state_.epochs, state_.log_end, *response.diverging));
        // Whenever a response changes nothing, the same fetch would get it again at once.
        if (!effects_.truncate) back_off(sent.to);
        return;
    }
    if (response.snapshot) {
        // Installing a snapshot discards the whole log. That loses nothing committed, because a
        // leader names one only if this log ends at or before the snapshot's end (needs_snapshot).
        // The conditions here only reject nonsense. A snapshot that ends neither above the high
        // watermark nor above the log start has nothing new, and could move the log start back. One
        // from a later epoch than the leader's would make this log look newer in elections than it
        // is. A snapshot that ends between the log start and the high watermark passes; only the
        // leader's rule excludes it. The property `snapshot-prefix` checks it.
        const bool is_newer = response.snapshot->end > state_.high_watermark ||
                              response.snapshot->end > state_.log_start;
        if (!is_newer || response.snapshot->epoch > state_.epoch) return back_off(sent.to);
        state_.snapshot_fetch = SnapshotFetch{.id = *response.snapshot};
        return;
    }
    end_loss_if_caught_up(response);
    append_fetched(sent.id, response);
    if (!response.batches.empty() && effects_.append.empty()) back_off(sent.to);
    update_follower_high_watermark(response.high_watermark);
    if (response.high_watermark != no_offset && state_.high_watermark >= response.high_watermark)
        state_.has_reached_leader = true;
}

// Correct nodes ignore a response without an outstanding request. Suppose that the duplicate of a
// response with offsets 5 to 7 arrives when this node has acknowledged 5 to 9. If it cut its log to
// take the response, it would lose 8 and 9, which the leader may have committed on its word. The
// rest of this function is that planted mistake, which the property `no-committed-truncation`
// finds.
void Stepper::handle_late_fetch(RequestId id, const FetchResponse& response) {
    if (options_.rules.fetch_answer == FetchAnswerRule::expected_only) return;
    const bool is_from_leader = state_.role == Role::follower &&
                                response.view.epoch == state_.epoch &&
                                response.view.leader == state_.leader;
    if (!is_from_leader || response.error != WireError::none || response.batches.empty()) return;
    const Offset base = response.batches.front().base;
    if (base > state_.log_end || base < state_.log_start) return;
    if (base < state_.log_end) truncate(base);
    if (!state_.is_failed) append_fetched(id, response);
}

void Stepper::append_fetched(RequestId id, const FetchResponse& response) {
    CHECK(response.view.epoch == state_.epoch, "records come from the leader of this epoch");
    CHECK(!state_.snapshot_fetch || !state_.snapshot_fetch->is_installing ||
              options_.rules.fetch_answer != FetchAnswerRule::expected_only,
          "no record is appended to a log that a snapshot is replacing");
    for (std::size_t i = 0; i < response.batches.size(); ++i) {
        const Batch& batch = response.batches[i];
        // The log must have no gap or empty batch, and its epochs must not decrease, or its last
        // epoch and its end would not identify its content. A batch from a later epoch than the
        // leader's would let this node win votes against logs that have more committed records.
        // `MetadataLog::append` asserts that there is no gap, and `check_invariants` that no epoch
        // is too high.
        const bool follows = batch.base == state_.log_end && batch.end > batch.base &&
                             batch.epoch >= state_.last_epoch() && batch.epoch <= state_.epoch;
        if (!follows) break;
        state_.epochs.assign(batch.epoch, batch.base);
        state_.log_end = state_.fetched_end = batch.end;
        effects_.append.push_back({batch.base, batch.end, batch.epoch, Fetched{id, i}});
        // New voters apply as soon as their record is in the log (Raft thesis 4.1). A follower
        // learns of commits late; if it waited for them, it could be two changes behind, and a
        // majority of its voters need not overlap a majority of the current ones. The property
        // `config-overlap` checks it.
        if (!batch.voters && !batch.kraft_version) continue;
        VotersAt changed = state_.voter_history.back();
        changed.offset = batch.end - 1;
        if (batch.voters) changed.voters = *batch.voters;
        if (batch.kraft_version) changed.kraft_version = *batch.kraft_version;
        state_.voter_history.push_back(std::move(changed));
        effects_.has_role_changed = true;
    }
    CHECK(state_.role == Role::follower, "only a follower copies records");
    if (effects_.append.empty()) return;
    // The next fetch acknowledges these records, so it waits for this sync; otherwise a power loss
    // could erase a copy that the leader has counted (send_fetch). A broker's fetch commits
    // nothing, so it needs no sync. The planted mistake of FlushRule omits the sync on voters, too.
    const bool must_flush =
        options_.can_vote && options_.rules.flush == FlushRule::before_acknowledging;
    if (must_flush) effects_.sync = true;
}

// Removes the records from `end` on. Committed records must never be removed, because they have
// been applied and reported to clients. If the leader lacks them, other disks have lost data. This
// node then stops, which preserves what may be the last copy. It cannot know of commits above its
// own high watermark; the property `no-committed-truncation` checks those.
void Stepper::truncate(Offset end) {
    CHECK(!is_leader(), "a leader never truncates its log");
    // The records below the log start are in a snapshot, so they are committed and cannot diverge.
    end = std::max(end, state_.log_start);
    if (end < state_.high_watermark) {
        effects_.fatal = Fatal::cut_below_high_watermark;
        state_.is_failed = true;
        return;
    }
    if (end >= state_.log_end) return;
    state_.log_end = end;
    state_.fetched_end = std::min(state_.fetched_end, end);
    // The records that will take these offsets are not durable yet. If they inherited the sync of
    // the removed ones, the next fetch would acknowledge them from the page cache.
    // `check_invariants` asserts it.
    state_.synced_end = std::min(state_.synced_end, end);
    state_.epochs.truncate_from_end(end);
    // A voter change ends with its record. Otherwise this node would count majorities of a voter
    // set that the quorum never adopted. `check_invariants` asserts it.
    while (state_.voter_history.size() > 1 && state_.voter_history.back().offset >= end) {
        state_.voter_history.pop_back();
        effects_.has_role_changed = true;
    }
    effects_.truncate = end;
    effects_.sync = true;
}

// May be called only after a response has shown this log to be a prefix of the leader's log. The
// leader can be further ahead than the batches of one response, so the log end is the limit.
// Otherwise this node would call records committed that it has yet to fetch. `set_high_watermark`
// asserts it.
void Stepper::update_follower_high_watermark(Offset leader_high_watermark) {
    CHECK(!is_leader(), "a leader computes the high watermark itself");
    set_high_watermark(std::min(leader_high_watermark, state_.log_end));
}

}  // namespace glasslog::raft
