#include "core/replication/maintenance/repair_policy.hpp"

#include "core/metadata/image/directories.hpp"
#include "core/replication/partition/isr.hpp"

#include <algorithm>

namespace glasslog::replication {

namespace {

using storage::DamageExtent;

// Most repairs take milliseconds, and need not change the leader.
constexpr Duration repair_grace = Duration::seconds(1);

// After a crash of all brokers, the others need some time to answer.
constexpr Duration repair_patience = Duration::seconds(5);

// The repair may have failed because the followers are dead. A leader that handed over to one of
// them could not be elected again, so it waits until the controller would have fenced them.
constexpr Duration leader_patience = Duration::seconds(10);

// Kafka's controller ignores the request for a new epoch. A lost directory in the metadata voids
// the leader's request as well, and after this time no Fetch is under way that could cause another.
constexpr Duration new_epoch_patience = Duration::seconds(60);

bool has_other_leader(const metadata::PartitionState& partition, NodeId self) {
    return partition.leader != no_node && partition.leader != self;
}

}  // namespace

// A log that lacks only some batches in its middle loses nothing by leading, and refuses only
// these. If it withdrew as the last member of the ISR, all records would be unavailable.
bool must_withdraw(const RepairProgress& progress,
                   const metadata::PartitionState& partition,
                   NodeId self) {
    if (partition.replicas.size() == 1) return false;
    switch (progress.extent) {
        case DamageExtent::index:
        case DamageExtent::perhaps_torn:
            return false;
        case DamageExtent::batches:
            return progress.has_failed &&
                   (partition.leader != self || progress.stalled >= leader_patience) &&
                   std::ranges::any_of(partition.isr, [self](NodeId one) { return one != self; });
        case DamageExtent::rest_of_log:
            return progress.has_failed || progress.stalled >= repair_grace;
    }
    return false;
}

// Suppose that the replica cut its log while it was still in the ISR. If it were elected next, the
// others would cut theirs.
bool must_abandon(const RepairProgress& progress,
                  const metadata::PartitionState& partition,
                  NodeId self) {
    if (!progress.has_failed || progress.extent == DamageExtent::index) return false;
    // Nothing was known to be synced there, so this is the cut that recovery has put off.
    if (progress.extent == DamageExtent::perhaps_torn)
        return partition.replicas.size() == 1 || progress.has_leader_refused || is_stuck(progress);
    return progress.has_leader_refused && has_other_leader(partition, self) &&
           !is_member(partition.isr, self) && !is_member(partition.eligible_leader_replicas, self);
}

// Suppose that B has confirmed offset 20, and that its leader has asked to add it to the ISR. B
// does not see that yet, cuts its log at 10, and is then elected. The others would cut theirs. A
// new epoch voids both the request and the confirmation.
bool may_be_taken_back(const RepairProgress& progress,
                       const metadata::PartitionState& partition,
                       NodeId self) {
    if (progress.extent == DamageExtent::perhaps_torn ||
        partition.leader_epoch > progress.fetched_epoch)
        return false;
    return progress.stalled < new_epoch_patience ||
           metadata::directory_of(partition, self) != metadata::lost_directory;
}

bool is_stuck(const RepairProgress& progress) {
    return progress.has_failed && progress.stalled >= repair_patience;
}

}  // namespace glasslog::replication
