// The handover of replicas whose disk has stalled or is full (protocol::Handover).
//
// Such a replica has lost nothing, so it leaves the ISR as if it lagged, and returns when it has
// caught up. The last member of an ISR stays, and goes on leading: without it the partition could
// not even be read, and an unclean election could discard its records. The controller decides this,
// because the disks of several replicas can stall at the same time.

#include "core/metadata/controller/controller.hpp"
#include "core/metadata/image/directories.hpp"
#include "core/metadata/image/node_sets.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace glasslog::metadata {

void Controller::hand_over(const protocol::AlterPartitionRequest& request, Records& records) const {
    const NodeId id = request.broker_id;
    const auto can_leave = [&](const PartitionState& partition) {
        const auto can_lead = [&](NodeId other) {
            return other != id && is_active(image_, other) &&
                   !is_replica_offline(image_, partition, other);
        };
        return contains(partition.isr, id) && std::ranges::any_of(partition.isr, can_lead);
    };
    std::set<PartitionRef> listed;
    if (request.hands_over_all) {
        for (const auto& [topic, count] : by_broker_.topics_of(id)) {
            const auto end = static_cast<std::int32_t>(image_.find_topic(topic)->partitions.size());
            for (std::int32_t index = 0; index < end; ++index)
                listed.insert({topic, PartitionIndex(index)});
        }
    }
    for (const protocol::Handover& one : request.handovers)
        listed.insert({one.topic_id, one.partition_index});
    for (const PartitionRef& which : listed) {
        const PartitionState* const before = image_.find_partition(which.topic, which.index);
        if (before == nullptr || !can_leave(*before)) continue;
        ChangeScope scope = scope_of(*image_.find_topic(which.topic), ElectionKind::online);
        scope.presence.leaves = id;
        auto change = change_partition(which, *before, {.isr = without(before->isr, {id})}, scope);
        if (!change) continue;
        // Naming the leader raises the leader epoch. Otherwise the leader would remember that the
        // follower was caught up a moment ago, and take it back at once. The scenario
        // `stalled-voters` checks it.
        const bool keeps_leader = change->leader == protocol::leader_unchanged;
        if (keeps_leader) change->leader = before->leader;
        records.emplace_back(std::move(*change));
    }
}

}  // namespace glasslog::metadata
