#include "core/raft/driver/snapshot_schedule.hpp"

#include "core/runtime/rare_paths.hpp"

#include <algorithm>

namespace glasslog::raft {

void SnapshotSchedule::loaded(SnapshotId id) {
    applied_ = id;
    last_end_ = id.end;
    bytes_ = 0;
}

void SnapshotSchedule::applied(const protocol::BatchView& batch) {
    applied_ = {batch.next_offset(), batch.leader_epoch()};
    applied_time_ = batch.max_timestamp();
    bytes_ += static_cast<std::int64_t>(batch.size());
}

bool SnapshotSchedule::is_late(const SnapshotTriggers& triggers) const {
    return triggers.age > Duration() && bytes_ > 0 && runtime_.clock.now() - last_ >= triggers.age;
}

void SnapshotSchedule::take_if_due(const SnapshotTriggers& triggers,
                                   UniqueFunction<std::vector<Bytes>()> values,
                                   UniqueFunction<void(IoError)> on_failure) {
    const bool is_due = bytes_ >= triggers.bytes || is_late(triggers) ||
                        applied_.end - last_end_ >= triggers.record_count ||
                        log_.wants_snapshot_at(applied_.end);
    if (is_writing_) return;
    if (!is_due && (bytes_ == 0 || !is_forced(runtime_, runtime::RarePath::early_snapshot))) return;
    const Instant now = runtime_.clock.now();
    if (is_due) deadline_ = std::min(deadline_, now + triggers.delay_max);
    if (log_.is_sending_snapshot() && now < deadline_) return;
    deadline_ = Instant::never();
    is_writing_ = true;
    last_ = now;
    loaded(applied_);
    log_.take_snapshot({.id = applied_, .time = applied_time_, .values = values()},
                       gate_.wrap([this, on_failure = std::move(on_failure)](
                                      Expected<void, IoError> taken) mutable {
                           is_writing_ = false;
                           if (!taken) on_failure(std::move(taken).error());
                       }));
}

}  // namespace glasslog::raft
