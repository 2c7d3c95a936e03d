#pragma once

// LogMaintenance does the periodic work for the replicas of a reactor: retention, compaction,
// expiry of producer state, and the checkpoints of high watermarks, recovery points and log starts.
// Retention handles one replica per task, so that requests are answered in between. A checkpoint is
// written only after a replica has changed, and a pass visits only the replicas on its agenda.

#include "core/replication/directories/directory_set.hpp"
#include "core/replication/maintenance/agenda.hpp"
#include "core/replication/maintenance/log_cleaner.hpp"
#include "core/replication/maintenance/retention_clock.hpp"
#include "core/replication/replica_set.hpp"
#include "core/runtime/gate.hpp"
#include "core/runtime/runtime.hpp"

#include <array>
#include <map>
#include <set>
#include <vector>

namespace glasslog::replication {

class LogMaintenance {
public:
    LogMaintenance(const runtime::Runtime& runtime,
                   DirectoryClient& directory,
                   ReplicaSet& replicas,
                   ReplicaListener& listener);

    // Starts the timers. Called when the logs of the start are open.
    void start();
    void stop();

    // Writes one checkpoint, and calls `done` when the directories of this replica have it. Calls
    // that arrive before start() or during a write share the next one, because a write for each
    // replica would take quadratic time. On a full or stalled disk it is repeated until it
    // succeeds. Any other error goes to the listener. Then, and after stop(), `done` is not called.
    void save(const Replica& replica, storage::CheckpointKind kind, UniqueFunction<void()> done);

    // Writes the three periodic checkpoints now. Called after stop().
    void write_all(UniqueFunction<void(bool is_written)> done);

    // Called when an open replica has new offsets, a new role or new settings, and when it is
    // removed.
    void notice(const Replica& replica);

    // Retention and compaction pass over a stalled disk. Retention does not wait for its interval
    // while one is full.
    void adapt_to_disks();

    // Called after each new image.
    void reconsider(const metadata::Image& before) { cleaner_.reconsider(before); }

private:
    using Written = UniqueFunction<void(const DirectoryReply&)>;

    struct Waiter {
        PartitionId replica;
        UniqueFunction<void()> done;
    };

    struct Saving {
        std::vector<Waiter> waiting;  // for the next write
        bool is_held = true;          // before start(), and during a write
    };

    void write(storage::CheckpointKind kind, Written done);
    void retry_later(runtime::Task task);
    void wait_for_save(storage::CheckpointKind kind, Waiter waiter);
    void save_waiting(storage::CheckpointKind kind);
    void arm_checkpoint(storage::CheckpointKind kind);
    Duration interval_of(storage::CheckpointKind kind) const;
    storage::OffsetCheckpoint collect(storage::CheckpointKind kind) const;
    std::vector<storage::OffsetCheckpoint> split(storage::CheckpointKind kind,
                                                 storage::OffsetCheckpoint offsets) const;
    bool has_flush_ended() const;
    void note_saved(const storage::OffsetCheckpoint& recovery_points, const DirectoryReply& reply);
    void mark_changed(const PartitionId& id);
    void write_later(storage::CheckpointKind kind, const IoError& why, Written done);
    bool is_stalled(const Replica& replica) const;
    void arm_retention();
    void begin_pass();
    WallTime read_clock();
    void clean_next(WallTime now);
    void plan_visit(const Replica& replica, WallTime now);

    const runtime::Runtime& runtime_;
    DirectoryClient& directory_;
    ReplicaSet& replicas_;
    const ReplicaOptions& options_;
    ReplicaListener& listener_;
    std::array<runtime::Timer, 3> checkpoint_timers_;
    // Says for each kind of checkpoint whether a replica has changed since it was collected.
    std::array<bool, storage::checkpoint_kind_count> is_outdated_{true, true, true, true};
    std::array<Saving, storage::checkpoint_kind_count> saving_;
    std::map<PartitionId, Offset> flushing_;  // their saved recovery points, which will advance
    Agenda agenda_;                           // for retention and the expiry of producers
    std::set<PartitionId> to_clean_;          // in the current pass
    std::optional<PartitionId> visited_;      // retention works on this replica
    runtime::Gate visit_gate_;
    runtime::Timer retention_timer_;       // armed between two passes
    std::vector<runtime::Task> rewrites_;  // one for each caller that waits for its disk
    runtime::Timer rewrite_timer_;
    bool has_warned_of_rewrite_ = false;
    bool is_stopped_ = false;
    RetentionClock clock_;
    LogCleaner cleaner_;
    runtime::Gate gate_;
};

}  // namespace glasslog::replication
