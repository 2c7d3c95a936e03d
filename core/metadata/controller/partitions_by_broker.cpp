#include "core/metadata/controller/partitions_by_broker.hpp"

#include "core/base/check.hpp"

#include <algorithm>

namespace glasslog::metadata {

namespace {

bool lacks_preferred_leader(const PartitionState* partition) {
    return partition != nullptr && !partition->replicas.empty() &&
           partition->leader != partition->replicas.front();
}

}  // namespace

void PartitionsByBroker::update(const Topics& before, const Topics& after) {
    Topics::for_each_change(
        before,
        after,
        [this](const Uuid& id, const TopicPtr* old_topic, const TopicPtr* new_topic) {
            const auto partition = [](const TopicPtr* topic, std::size_t at) {
                const bool exists = topic != nullptr && at < (*topic)->partitions.size();
                return exists ? &(*topic)->partitions[at] : nullptr;
            };
            Counts counts;
            std::int64_t lacking_count = 0;
            for (std::size_t at = 0;; ++at) {
                const PartitionState* was = partition(old_topic, at);
                const PartitionState* is = partition(new_topic, at);
                if (was == nullptr && is == nullptr) break;
                if (lacks_preferred_leader(is)) ++lacking_count;
                if (was != nullptr && is != nullptr && *was == *is) continue;
                if (was != nullptr) count(*was, -1, counts);
                if (is != nullptr) count(*is, 1, counts);
            }
            add(id, counts);
            without_preferred_leader_.erase(id);
            if (lacking_count > 0) without_preferred_leader_.emplace(id, lacking_count);
        });
}

void PartitionsByBroker::count(const PartitionState& partition,
                               std::int64_t weight,
                               Counts& counts) {
    for (const auto* nodes :
         {&partition.replicas, &partition.isr, &partition.eligible_leader_replicas}) {
        for (const NodeId node : *nodes)
            counts[node].mentions += weight;
    }
    if (partition.leader != no_node) counts[partition.leader].leaders += weight;
}

void PartitionsByBroker::add(const Uuid& topic, const Counts& counts) {
    for (const auto& [broker, count] : counts) {
        if (count.mentions == 0 && count.leaders == 0) continue;
        Share& share = brokers_[broker];
        share.leader_count += count.leaders;
        CHECK(share.leader_count >= 0, "broker {}", broker);
        const auto at = share.topics.try_emplace(topic).first;
        at->second += count.mentions;
        CHECK(at->second >= 0, "broker {}", broker);
        if (at->second == 0) share.topics.erase(at);
        if (share.topics.empty() && share.leader_count == 0) brokers_.erase(broker);
    }
}

const PartitionsByBroker::Mentions& PartitionsByBroker::topics_of(NodeId broker) const {
    static const Mentions nothing;
    const auto at = brokers_.find(broker);
    return at == brokers_.end() ? nothing : at->second.topics;
}

std::vector<NodeId> PartitionsByBroker::brokers() const {
    std::vector<NodeId> all;
    for (const auto& [id, share] : brokers_) {
        if (!share.topics.empty()) all.push_back(id);
    }
    return all;
}

bool PartitionsByBroker::leads_anything(NodeId broker) const {
    const auto at = brokers_.find(broker);
    return at != brokers_.end() && at->second.leader_count > 0;
}

}  // namespace glasslog::metadata
