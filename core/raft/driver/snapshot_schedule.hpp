#pragma once

// SnapshotSchedule: counts what the user of a ReplicatedLog has applied, and decides when it writes
// a snapshot, so that the log below can be deleted.

#include "core/config/settings/internal.hpp"
#include "core/protocol/batch/record_batch.hpp"
#include "core/raft/driver/replicated_log.hpp"
#include "core/runtime/gate.hpp"

namespace glasslog::raft {

// A snapshot is due when the log since the last one has reached any of these.
struct SnapshotTriggers {
    std::int64_t bytes = INT64_MAX;
    std::int64_t record_count = INT64_MAX;
    Duration age;  // 0: never
    // A peer that never stops fetching a snapshot must not let the log grow without limit.
    Duration delay_max = settings::glasslog_snapshot_delay_max.default_value;
};

class SnapshotSchedule {
public:
    SnapshotSchedule(const runtime::Runtime& runtime, ReplicatedLog& log)
        : runtime_(runtime), log_(log), last_(runtime.clock.now()) {}

    void loaded(SnapshotId id);
    void applied(const protocol::BatchView& batch);

    bool is_late(const SnapshotTriggers& triggers) const;

    // Takes a snapshot with these values if one is due, unless one is being written or sent.
    void take_if_due(const SnapshotTriggers& triggers,
                     UniqueFunction<std::vector<Bytes>()> values,
                     UniqueFunction<void(IoError)> on_failure);

    Offset applied_end() const { return applied_.end; }

    LeaderEpoch applied_epoch() const { return applied_.epoch; }

    std::int64_t bytes_since_snapshot() const { return bytes_; }

private:
    const runtime::Runtime& runtime_;
    ReplicatedLog& log_;
    SnapshotId applied_;
    std::int64_t applied_time_ = 0;  // the newest batch's time, in milliseconds since 1970
    Offset last_end_{0};
    Instant last_;
    Instant deadline_ = Instant::never();  // a snapshot that is due waits until then at most
    std::int64_t bytes_ = 0;
    bool is_writing_ = false;
    runtime::Gate gate_;
};

}  // namespace glasslog::raft
