// Handovers: replicas that hold up their partitions, although their brokers send heartbeats. Such a
// replica has lost nothing, so it leaves the ISR as if it lagged, and returns when it has caught
// up.

#include "core/metadata/controller/controller.hpp"
#include "core/metadata/image/directories.hpp"
#include "core/metadata/image/node_sets.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace glasslog::metadata {

// A broker names its own replicas (protocol::Handover). The last member of an ISR stays, and goes
// on leading: without it the partition could not even be read, and an unclean election could
// discard its records. The controller decides this, because several replicas can ask at the same
// time.
void Controller::hand_over(const protocol::AlterPartitionRequest& request, Records& records) const {
    const NodeId id = request.broker_id;
    const auto can_leave = [&](const PartitionState& partition) {
        const auto can_lead = [&](NodeId other) {
            return other != id && is_active(image_, other) &&
                   !is_replica_offline(image_, partition, other);
        };
        // A replica on a stalled disk leaves for the ELR, so only a broker with a hung reactor,
        // which serves nothing either, gives way to an eligible replica.
        const auto can_succeed = [&](NodeId other) {
            return contains(request.links.avoided, id) && can_lead(other) && !is_avoided(other);
        };
        return contains(partition.isr, id) &&
               (std::ranges::any_of(partition.isr, can_lead) ||
                (partition.isr.size() == 1 &&
                 std::ranges::any_of(partition.eligible_leader_replicas, can_succeed)));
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

void Controller::note_links(NodeId sender, const protocol::LinkReport& report, Instant now) {
    const auto registered = [this](const std::vector<NodeId>& nodes) {
        std::set<NodeId> known;
        for (const NodeId node : nodes) {
            if (image_.find_broker(node) != nullptr) known.insert(node);
        }
        return known;
    };
    soft_.forget_old_links(now);
    soft_.links[sender] = {now,
                           registered(report.avoided),
                           registered(report.silent_leaders),
                           registered(report.reached)};
}

// Such a broker can still fetch, and so returns to the ISR. As the preferred leader, it would be
// elected and replaced again and again. The scenario `avoided-leader-is-not-preferred` checks it.
bool Controller::is_avoided(NodeId broker) const {
    return std::ranges::any_of(soft_.links, [broker](const auto& report) {
        return report.second.avoided.contains(broker);
    });
}

// A leader that is cut off from its followers cannot tell that from their failure. So they report
// it (protocol::LinkReport).
void Controller::replace_silent_leaders(NodeId sender, Records& records) const {
    if (options_.rules.cut_off_leader == CutOffLeaderRule::stays) return;  // planted mistake
    const std::set<NodeId>& silent = soft_.links.at(sender).silent_leaders;
    for (const auto& [id, count] : by_broker_.topics_of(sender)) {
        const Topic& topic = *image_.find_topic(id);
        const ChangeScope scope = scope_of(topic, ElectionKind::online);
        for (std::size_t at = 0; at < topic.partitions.size(); ++at) {
            const PartitionState& before = topic.partitions[at];
            if (!silent.contains(before.leader)) continue;
            const auto target = relief_of(before, scope.min_isr);
            if (!target) continue;
            const PartitionRef which{id, PartitionIndex(static_cast<std::int32_t>(at))};
            auto change = change_partition(which, before, *target, scope);
            if (change) records.emplace_back(std::move(*change));
        }
    }
}

// Returns the change that replaces a leader which reaches too few replicas to commit. It is a clean
// election, because the successor is in the ISR or the ELR. But like any election, it discards what
// only the leader has, such as records with acks=1. So the leader stays unless its successor can
// commit: if no broker reached another, each election would discard more, and gain nothing.
std::optional<PartitionTarget> Controller::relief_of(const PartitionState& partition,
                                                     std::int64_t min_isr) const {
    std::vector<NodeId> cut_off;
    std::int64_t linked_count = 0;  // with the leader itself
    for (const NodeId node : partition.replicas) {
        if (!is_active(image_, node) || is_replica_offline(image_, partition, node)) continue;
        const auto report = soft_.links.find(node);
        if (node != partition.leader && report != soft_.links.end() &&
            report->second.silent_leaders.contains(partition.leader)) {
            cut_off.push_back(node);
        } else {
            ++linked_count;
        }
    }
    const std::int64_t needed = std::min<std::int64_t>(min_isr, std::ssize(partition.replicas));
    if (linked_count >= needed) return std::nullopt;
    for (const auto* const complete : {&partition.isr, &partition.eligible_leader_replicas}) {
        for (const NodeId successor : cut_off) {
            std::vector<NodeId> group = cut_off;
            std::erase_if(group, [&](NodeId node) {
                return node != successor && !soft_.links.at(node).reached.contains(successor);
            });
            if (!contains(*complete, successor) || std::ssize(group) < needed) continue;
            // An eligible replica is elected only from an empty ISR.
            std::vector<NodeId> isr = without(partition.isr, without(partition.isr, group));
            if (!contains(isr, successor)) isr.clear();
            return PartitionTarget{.isr = std::move(isr), .successor = successor};
        }
    }
    return std::nullopt;
}

}  // namespace glasslog::metadata
