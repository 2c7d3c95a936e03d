#pragma once

// ReplicaMoves moves the replicas of a reactor to other log directories, one at a time. A move
// reserves the name in the new directory, adds the replica to the checkpoints there, and lets its
// log copy itself. The replica keeps its role, so neither clients nor the ISR are affected.
//
// A move gets the folder of its copy at once, also if it has to wait. A start resumes the moves
// whose folders it finds.

#include "core/replication/fetch/throttle.hpp"
#include "core/replication/maintenance/log_maintenance.hpp"

#include <map>
#include <optional>

namespace glasslog::replication {

class ReplicaMoves {
public:
    ReplicaMoves(const runtime::Runtime& runtime,
                 DirectoryClient& directory,
                 ReplicaSet& replicas,
                 LogMaintenance& maintenance)
        : runtime_(runtime),
          directory_(directory),
          replicas_(replicas),
          maintenance_(maintenance) {}

    // See ReplicaManager::move.
    WireError request(const PartitionId& id, std::size_t directory);

    void configure(const metadata::ConfigLayers& layers);

    // Begins the moves again that the last stop has interrupted. The replicas must be open.
    void resume(const std::map<storage::PartitionName, std::size_t>& interrupted);

    // Called before the logs are closed, which ends the running move.
    void stop() { is_stopped_ = true; }

private:
    struct Move {
        ReplicaFolder folder;
        Uuid unique;  // for the names of the copy, and of the original once it is replaced
    };

    void enqueue(const Replica& replica);
    void drop(const Move& move);
    Replica* moving() const;
    void begin_next();
    void save_offsets(std::size_t kind);
    void copy(Replica& replica);
    void abandon(const IoError& error);
    void end(const Expected<void, IoError>& outcome, MoveEnd how);

    const runtime::Runtime& runtime_;
    DirectoryClient& directory_;
    ReplicaSet& replicas_;
    LogMaintenance& maintenance_;
    std::map<PartitionId, Move> waiting_;
    std::optional<Move> running_;
    Throttle throttle_;
    bool is_stopped_ = false;
    runtime::Gate gate_;
};

}  // namespace glasslog::replication
