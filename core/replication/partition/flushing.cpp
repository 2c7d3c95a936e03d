// The log is synced when its unsynced records are too many (flush.messages) or too old (flush.ms).

#include "core/base/check.hpp"
#include "core/replication/partition/stepper.hpp"

#include <algorithm>
#include <limits>
#include <utility>

namespace glasslog::replication {

void Stepper::on(const Synced& event) {
    CHECK(event.upto <= state_.log_end, "synced to {}, log end {}", event.upto, state_.log_end);
    CHECK(state_.is_syncing || state_.is_failed, "a sync ended that was never requested");
    state_.synced_end = std::max(state_.synced_end, event.upto);
    state_.written_end = std::max(state_.written_end, event.upto);
    state_.is_syncing = false;
    if (state_.synced_end == state_.log_end) {
        state_.unsynced_records = 0;
        state_.oldest_unsynced = Instant::never();
    } else {
        // This is an upper bound, because records are not counted per batch.
        state_.unsynced_records =
            std::min(state_.unsynced_records, state_.log_end - state_.synced_end);
        state_.oldest_unsynced = now_;
    }
    if (std::exchange(state_.wants_sync, false)) request_sync();
    arm_flush();
    advance_local_end();
}

void Stepper::flush_timer_fired() {
    state_.flush_timer = Instant::never();
    if (is_flush_due()) request_sync();
    arm_flush();
}

void Stepper::count_unsynced(std::int64_t record_count) {
    if (state_.unsynced_records == 0) state_.oldest_unsynced = now_;
    // The count saturates, so that flush.messages of INT64_MAX is never reached.
    const std::int64_t room = std::numeric_limits<std::int64_t>::max() - record_count;
    state_.unsynced_records = std::min(state_.unsynced_records, room) + record_count;
}

bool Stepper::is_flush_due() const {
    if (state_.unsynced_records == 0) return false;
    return state_.unsynced_records >= state_.config.flush_messages ||
           (state_.oldest_unsynced != Instant::never() &&
            now_ - state_.oldest_unsynced >= state_.config.flush_interval);
}

// One sync runs at a time, and batches that are appended meanwhile share the next one. The running
// sync covers only what was appended before it began, and `Synced` says how far that is, so these
// batches do not count with it (advance_local_end). Without wants_sync nothing would be lost, but
// they would stay unacknowledged until another batch caused a sync.
void Stepper::request_sync() {
    if (state_.is_failed) return;
    if (state_.is_syncing) {
        state_.wants_sync = true;
        return;
    }
    state_.is_syncing = true;
    effects_.sync = true;
}

// While a sync runs, no timer is needed: the end of the sync arms it.
void Stepper::arm_flush() {
    if (state_.is_syncing || state_.is_failed) return;
    if (state_.config.flush_interval == Duration::max() || state_.unsynced_records == 0) return;
    arm(Timer::flush, state_.flush_timer, state_.oldest_unsynced + state_.config.flush_interval);
}

}  // namespace glasslog::replication
