// Leaders and followers treat batches on their way to the disk alike. A batch counts for this
// replica when it and all earlier ones are written, and also synced where a sync was due.

#include "core/base/check.hpp"
#include "core/replication/partition/stepper.hpp"

#include <algorithm>

namespace glasslog::replication {

namespace {

// While followers are behind, more batches than this are merged, so that the memory does not grow.
constexpr std::size_t uncommitted_count_max = 4'096;

}  // namespace

void Stepper::record_batch(const log::BatchFacts& facts) {
    if (facts.is_transactional) note_transaction(facts);
    state_.producers.apply(facts);
    // This replica may have been elected in epoch 3 without appending anything, and then get more
    // records of epoch 2. The empty epoch goes first. Otherwise assign() would move the start of
    // epoch 2 here, and its earlier records would seem to be of epoch 1. As leader, this replica
    // would then take a follower's stale records of epoch 1 at those offsets for its own. The
    // property `producer-state-kept` checks it.
    if (state_.epochs.latest() > facts.leader_epoch)
        state_.epochs.truncate_from_end(facts.base_offset);
    // The first batches of an old log can lack an epoch.
    if (facts.leader_epoch != no_leader_epoch)
        state_.epochs.assign(facts.leader_epoch, facts.base_offset);
    state_.log_end = facts.last_offset + 1;
    count_unsynced(facts.last_offset - facts.base_offset + 1);
    const bool must_sync = is_flush_due();
    state_.unwritten.push_back({state_.log_end, facts.size_bytes, must_sync});
    state_.unwritten_bytes += facts.size_bytes;
    if (must_sync) {
        request_sync();
    } else {
        arm_flush();
    }
}

void Stepper::on(const Appended& event) {
    CHECK(event.upto <= state_.log_end, "wrote to {}, log end {}", event.upto, state_.log_end);
    state_.written_end = std::max(state_.written_end, event.upto);
    advance_local_end();
}

// If a batch counted as soon as it had an offset, a leader that is alone in the ISR could commit
// it, show it to a consumer, and lose it in a crash of the process. Where flush.messages demands a
// sync, the batch must also survive a power loss before it counts. `check_invariants` asserts that
// what counts is written.
void Stepper::advance_local_end() {
    const Offset before = state_.local_end;
    while (!state_.unwritten.empty()) {
        const Unwritten& batch = state_.unwritten.front();
        const bool is_safe = !batch.must_sync || batch.end <= state_.synced_end;
        const bool counts = batch.end <= state_.written_end && is_safe;
        // The planted mistake ahead_of_log_end waits for neither the write nor the sync.
        if (!counts && rules_.high_watermark != HighWatermarkRule::ahead_of_log_end) break;
        state_.local_end = batch.end;
        state_.unwritten_bytes -= batch.size_bytes;
        keep_uncommitted(batch);
        state_.unwritten.pop_front();
    }
    // A follower that had all records until now is not behind yet.
    for (Follower& follower : state_.followers) {
        if (state_.local_end > before && follower.log_end >= before) follower.caught_up_at = now_;
    }
    start_deadlines();
    advance_high_watermark();
    follow_log_start();
    arm_isr_timer();
}

void Stepper::keep_uncommitted(const Unwritten& batch) {
    std::deque<Uncommitted>& waiting = state_.uncommitted;
    waiting.push_back({batch.end, batch.size_bytes});
    if (waiting.size() <= uncommitted_count_max) return;
    const Uncommitted oldest = waiting.front();
    waiting.pop_front();
    waiting.front().size_bytes += oldest.size_bytes;
}

}  // namespace glasslog::replication
