#pragma once

// Decides what a replica does about damage that it could not repair at once.
//
//   repairing --> withdrawn --> gives up the rest of its log --> follows the leader
//       |             |
//       +-------------+--> repaired
//
// Safety: records are given up only for a leader that has all committed ones, and only when the
// controller can no longer elect this replica. Until then an incomplete log takes no role
// (Replica::may_change_role), so nobody truncates to its end.

#include "core/metadata/image/image.hpp"
#include "core/storage/integrity/damage.hpp"

namespace glasslog::replication {

struct RepairProgress {
    storage::DamageExtent extent = storage::DamageExtent::batches;
    Duration stalled;  // since the damage was found, or a repair has got further
    bool has_failed = false;
    bool has_leader_refused = false;  // it has answered, but not with the lost batch
    LeaderEpoch fetched_epoch;        // the replica has fetched in no later one
};

// True if the replica should be out of the ISR and the ELR.
bool must_withdraw(const RepairProgress& progress, const metadata::PartitionState&, NodeId self);

// True if the replica should set aside its log from the damage on.
bool must_abandon(const RepairProgress& progress, const metadata::PartitionState&, NodeId self);

// True if the leader can still add the replica to the ISR for what it has confirmed earlier. It
// then gives up nothing, and asks the controller for a new leader epoch.
bool may_be_taken_back(const RepairProgress& progress,
                       const metadata::PartitionState&,
                       NodeId self);

// True if an election should no longer wait for the repair.
bool is_stuck(const RepairProgress& progress);

}  // namespace glasslog::replication
