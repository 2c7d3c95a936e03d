#include "gui/sources/observer.hpp"

#include "core/trace/kinds/fencing.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::gui {
namespace {

namespace kinds = trace::kinds;

std::string text_of(const std::vector<NodeId>& ids) {
    std::string out;
    for (const NodeId id : ids)
        out += fmt::format("{}{}", out.empty() ? "" : ",", id);
    return out;
}

// Also the fenced ones, which Metadata lists only as replicas.
std::set<NodeId> all_brokers(const client::ClusterView& view) {
    std::set<NodeId> out;
    for (const auto& [id, endpoint] : view.brokers())
        out.insert(id);
    for (const auto& [name, topic] : view.topics()) {
        for (const auto& [index, partition] : topic.partitions)
            out.insert(partition.replicas.begin(), partition.replicas.end());
    }
    return out;
}

}  // namespace

std::vector<trace::Event> ClusterObserver::see(const Observation& seen) {
    std::vector<trace::Event> out;
    see_brokers(seen, out);
    see_quorum(seen, out);
    for (const auto& [name, topic] : seen.view.topics()) {
        for (const auto& [index, partition] : topic.partitions)
            see_partition(seen, {name, index}, partition, out);
    }
    return out;
}

void ClusterObserver::forget(NodeId node) {
    nodes_.erase(node);
    voters_.erase(node);
    std::erase_if(replicas_, [node](const auto& entry) { return entry.first.second == node; });
}

bool ClusterObserver::is_new(const client::TopicPartition& name,
                             const client::PartitionView& partition) const {
    return std::ranges::any_of(partition.replicas, [&](NodeId node) {
        return !replicas_.contains({name, node});
    });
}

// Metadata has only brokers that are not fenced.
void ClusterObserver::see_brokers(const Observation& seen, std::vector<trace::Event>& out) {
    const std::set<NodeId> brokers = all_brokers(seen.view);
    for (const NodeId id : brokers) {
        if (nodes_.insert(id).second) {
            out.push_back(make(seen.time,
                               id,
                               kinds::NodeStarted{.name = fmt::format("node {}", id),
                                                  .role = "broker",
                                                  .reactors = 1}));
        }
        if (seen.view.brokers().contains(id) && fenced_.erase(id) > 0)
            out.push_back(make(seen.time, id, kinds::BrokerFenced{id, false}));
    }
    for (const NodeId id : nodes_) {
        const bool is_only_controller = voters_.contains(id) && !brokers.contains(id);
        const bool is_listed = seen.view.brokers().contains(id) || is_only_controller;
        if (!is_listed && fenced_.insert(id).second)
            out.push_back(make(seen.time, id, kinds::BrokerFenced{id, true}));
    }
}

void ClusterObserver::see_partition(const Observation& seen,
                                    const client::TopicPartition& name,
                                    const client::PartitionView& partition,
                                    std::vector<trace::Event>& out) {
    const Leading leading(partition.leader, partition.leader_epoch);
    const auto ends = seen.ends.find(name);
    for (const NodeId node : partition.replicas) {
        if (fenced_.contains(node) && !replicas_.contains({name, node})) continue;  // log unknown
        const auto [known, is_new] = replicas_.try_emplace({name, node}, Leading{no_node, {}});
        if (is_new && ends != seen.ends.end()) {
            const auto& [start, end] = ends->second;
            out.push_back(
                make(seen.time, node, kinds::LogOpened{name.topic, name.partition, start, end}));
            out.push_back(
                make(seen.time, node, kinds::HighWatermarkMoved{name.topic, name.partition, end}));
        }
        if (!is_new && known->second == leading) continue;
        known->second = leading;
        out.push_back(make(seen.time,
                           node,
                           kinds::LeaderChanged{name.topic,
                                                name.partition,
                                                partition.leader,
                                                partition.leader_epoch}));
    }
    auto& isr = isr_[name];
    if (isr == partition.isr || partition.leader == no_node) return;
    isr = partition.isr;
    out.push_back(
        make(seen.time,
             partition.leader,
             kinds::IsrChanged{name.topic, name.partition, text_of(isr), partition.leader_epoch}));
}

void ClusterObserver::see_quorum(const Observation& seen, std::vector<trace::Event>& out) {
    if (!seen.quorum) return;
    std::vector<NodeId> ids;
    for (const client::QuorumReplica& voter : seen.quorum->voters)
        ids.push_back(voter.id);
    const NodeId leader = seen.quorum->leader;
    const LeaderEpoch epoch = seen.quorum->epoch;
    for (const client::QuorumReplica& voter : seen.quorum->voters) {
        if (nodes_.insert(voter.id).second) {  // not a broker
            const std::string name = fmt::format("node {}", voter.id);
            out.push_back(make(seen.time, voter.id, kinds::NodeStarted{name, "controller", 1}));
        }
        const auto [known, is_new] = voters_.try_emplace(voter.id, Leading(leader, epoch));
        if (!is_new && known->second == Leading(leader, epoch)) continue;
        known->second = {leader, epoch};
        const std::string role = voter.id == leader ? "leader" : "follower";
        out.push_back(
            make(seen.time, voter.id, kinds::QuorumRoleChanged{role, epoch, leader, no_node}));
        if (!is_new) continue;
        const Offset end = std::max(Offset(0), voter.log_end);
        out.push_back(make(seen.time,
                           voter.id,
                           kinds::LogOpened{"__cluster_metadata", PartitionIndex(0), end, end}));
        out.push_back(
            make(seen.time, voter.id, kinds::QuorumVotersChanged{Offset(0), text_of(ids)}));
    }
}

}  // namespace glasslog::gui
