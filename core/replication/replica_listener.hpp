#pragma once

// A ReplicaListener receives what a Replica (replica.hpp) reports.

#include "core/base/errors.hpp"
#include "core/base/unique_function.hpp"
#include "core/replication/partition/effects.hpp"
#include "core/storage/log_directory.hpp"
#include "core/storage/names.hpp"

namespace glasslog::replication {

class Replica;

// The calls happen during a step, so they must not call the replica before they return.
class ReplicaListener {
public:
    virtual ~ReplicaListener() = default;

    // A waiting Fetch has new bytes, or must read again.
    virtual void on_notify(const Notify& notify) = 0;

    // The log directory cannot be used any longer, for example because a checkpoint could not be
    // written. May be called more than once.
    virtual void on_failure(const IoError& error) = 0;

    // The files of one partition cannot be created, written or deleted. The listener decides if the
    // reason concerns the others, too.
    virtual void on_partition_failure(const storage::PartitionName& partition,
                                      const IoError& error) = 0;

    // The replica has failed for a reason that concerns no other, such as a full disk or an
    // unreadable file. Its log can be opened again.
    virtual void on_replica_failure(const Replica& replica, const IoError& error) = 0;

    // The disk of a log directory other than the first has failed. May be called more than once.
    virtual void on_directory_failure(std::size_t directory, const IoError& error) = 0;

    // The log has damage (PartitionLog::damage).
    virtual void on_damage(const Replica& replica) = 0;

    // The replica asks the controller to take it out of the ISR and the ELR, and to elect others,
    // because it lacks records or cannot store new ones. It calls again when that is over.
    virtual void on_withdrawn(const Replica& replica, bool is_withdrawn) = 0;

    // Asks the controller to change the ISR. The answer goes to Replica::isr_altered.
    virtual void on_alter_isr(const Replica& replica, AlterIsr change) = 0;

    // What followers can read from this replica has changed: new records, the log start, its role.
    virtual void on_readable(const Replica& replica) = 0;

    // The settings of the topic were applied again, or the ISR of a leader may have changed.
    virtual void on_reconfigured(const Replica& replica) = 0;

    // The replica follows another leader, or can fetch again, or neither leads nor follows.
    virtual void on_following(const Replica& replica) = 0;

    // Writes this offset of the replica. If that fails, on_failure is called instead of `done`.
    virtual void save_checkpoint(const Replica& replica,
                                 storage::CheckpointKind kind,
                                 UniqueFunction<void()> done) = 0;
};

}  // namespace glasslog::replication
