#pragma once

// LogCleaner compacts the replicas of a reactor, one at a time, the dirtiest first. Leaders and
// followers compact their logs independently. Its timer runs only while a replica of a compacted
// topic can become due. A change of its settings cancels the running pass.

#include "core/replication/maintenance/agenda.hpp"
#include "core/replication/replica_set.hpp"
#include "core/runtime/gate.hpp"
#include "core/runtime/runtime.hpp"
#include "core/storage/checkpoints.hpp"
#include "core/storage/compaction/policy.hpp"

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace glasslog::replication {

class LogCleaner {
public:
    // What the cleaner needs from LogMaintenance.
    struct Hooks {
        UniqueFunction<WallTime()> read_clock;
        // Writes cleaner-offset-checkpoint; the argument is not called after an error.
        UniqueFunction<void(UniqueFunction<void()>)> save;
        // A pass has ended; it may have rolled and replaced segments.
        UniqueFunction<void(const PartitionId&)> compacted;
    };

    LogCleaner(const runtime::Runtime& runtime, ReplicaSet& replicas, Hooks hooks)
        : runtime_(runtime), replicas_(replicas), hooks_(std::move(hooks)) {}

    // Called when a replica has new offsets, a new role or new settings.
    void notice(const Replica& replica);

    // Called for each new image. A pass can take hours, so it must not keep outdated settings.
    void reconsider(const metadata::Image& before);

    // Cancels the work on a log whose disk has stalled, and goes on with the other logs.
    void leave_stalled_disk();

    void stop();

    // The content of cleaner-offset-checkpoint for this reactor.
    storage::OffsetCheckpoint clean_ends() const;

private:
    struct Pass {
        PartitionId partition;
        storage::CompactionRequest request;
    };

    metadata::ConfigLayers layers() const;
    Duration backoff() const;
    const storage::CompactionPolicy& policy_of(const std::string& topic);
    bool can_become_due(const Replica& replica);
    void arm();
    void save_then_compact();
    void compact_dirtiest();
    storage::CompactionRequest request_for(const Replica& replica, WallTime now);
    WallTime due_time(const Replica& replica, WallTime now);
    void compact_next();
    void end_visit(const PartitionId& id);
    void compacted(const PartitionId& id, Offset before, const Expected<void, IoError>& outcome);

    const runtime::Runtime& runtime_;
    ReplicaSet& replicas_;
    Hooks hooks_;
    metadata::ImagePtr image_;  // from which policies_ were read
    std::map<std::string, storage::CompactionPolicy> policies_;
    storage::OffsetCheckpoint saved_;
    Agenda agenda_;                  // all replicas that can become due
    std::deque<PartitionId> round_;  // to compact before the next checkpoint
    storage::CleanerLimits limits_;  // for the current round
    std::set<PartitionId> resting_;  // their last pass made no progress; until the timer fires
    bool is_running_ = false;        // the timer is armed, or a pass runs
    bool is_stopped_ = false;
    std::optional<Pass> pass_;
    std::optional<PartitionId> visited_;  // by a pass, or by the retention that follows it
    std::set<PartitionId> left_;          // their visits end when their disk responds
    Duration backoff_;                    // with which the timer was armed
    runtime::Timer timer_;
    runtime::Gate gate_;
};

}  // namespace glasslog::replication
