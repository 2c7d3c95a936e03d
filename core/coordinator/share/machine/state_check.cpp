#include "core/coordinator/share/machine/state_check.hpp"

#include "core/base/check.hpp"

namespace glasslog::coordinator::share {

// A query that is already in flight proves nothing for this session: the coordinator may have
// answered it just before the reset. The test
// `HoldsASessionUntilAQuerySucceedsThatWasSentAfterItsArrival` checks it.
bool StateCheck::hold(SessionId session) {
    const bool was_due = is_due();
    awaited_by_[session] = awaited_ = sent_ + 1;
    return !was_due;
}

bool StateCheck::on_summary(const StateResult& stored) {
    CHECK(sent_ > passed_);
    // Under a group coordinator of Kafka, a group that was deleted and created again can have the
    // same epoch, but has no start yet.
    // With the planted mistake `start_unwritten`, a missing start is normal and proves nothing.
    const bool has_lost_start =
        stored.progress.start == no_offset && mistake_ != ShareMistake::start_unwritten;
    // Another state epoch means a reset. The loaded state would skip the records that it is meant
    // to deliver again. The test `NoticesThatTheOffsetsWereReset` checks it.
    if (stored.state_epoch != state_epoch_ || has_lost_start) return false;
    passed_ = sent_;
    return true;
}

bool StateCheck::is_held(SessionId session) const {
    const auto found = awaited_by_.find(session);
    return found != awaited_by_.end() && found->second > passed_;
}

}  // namespace glasslog::coordinator::share
