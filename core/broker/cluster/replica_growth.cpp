#include "core/broker/cluster/replica_growth.hpp"

#include "core/broker/cluster/internal_replicas.hpp"
#include "core/metadata/configs/redundancy.hpp"
#include "core/metadata/image/directories.hpp"
#include "core/metadata/image/node_sets.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::broker {
namespace {

std::vector<NodeId> brokers_with_room(const metadata::Image& image) {
    std::vector<NodeId> found;
    image.brokers.for_each([&](NodeId id, const metadata::BrokerPtr&) {
        if (metadata::is_active(image, id) && !metadata::is_cordoned(image, id))
            found.push_back(id);
    });
    return found;
}

// Returns the replicas of the partition, followed by new ones until there are three. Racks without
// a replica come first, and each partition begins its search at another broker.
std::vector<NodeId> with_further_replicas(const metadata::Image& image,
                                          const metadata::Topic& topic,
                                          std::size_t index) {
    std::vector<NodeId> replicas = topic.partitions[index].replicas;
    std::vector<NodeId> others = metadata::without(brokers_with_room(image), replicas);
    if (others.empty()) return replicas;
    std::ranges::rotate(others,
                        others.begin() + static_cast<std::ptrdiff_t>(index % others.size()));
    const auto count_in_rack = [&](NodeId other) {
        return std::ranges::count_if(replicas, [&](NodeId id) {
            const metadata::Broker* const broker = image.find_broker(id);
            return broker != nullptr && broker->rack == image.find_broker(other)->rack;
        });
    };
    while (std::ssize(replicas) < metadata::safe_replica_count && !others.empty()) {
        const auto best = std::ranges::min_element(others, {}, count_in_rack);
        replicas.push_back(*best);
        others.erase(best);
    }
    return replicas;
}

// In ZooKeeper mode the controller refuses a list with a broker that is down. A reassignment that
// is under way may be an operator's.
bool can_be_reassigned(const metadata::Image& image, const metadata::PartitionState& partition) {
    const auto is_running = [&](NodeId id) { return metadata::is_active(image, id); };
    return partition.leader != no_node && partition.adding_replicas.empty() &&
           partition.removing_replicas.empty() &&
           std::ranges::all_of(partition.replicas, is_running);
}

}  // namespace

void ReplicaGrowth::see(metadata::ImagePtr image) {
    const metadata::ImagePtr before = std::exchange(image_, std::move(image));
    note_brokers();
    decltype(before->topics_by_id)::for_each_change(
        before->topics_by_id,
        image_->topics_by_id,
        [this](const Uuid&, const metadata::TopicPtr* was, const metadata::TopicPtr* is) {
            if (is != nullptr) note_topic(was == nullptr ? nullptr : was->get(), **is);
        });
    std::erase_if(growing_, [this](const std::string& name) { return !lacks_replicas(name); });
    std::erase_if(grown_, [this](const std::string& name) { return !lacks_minimum(name); });
}

void ReplicaGrowth::note_brokers() {
    const std::vector<NodeId> before = std::exchange(with_room_, brokers_with_room(*image_));
    if (metadata::contains_all(before, with_room_)) return;
    for (const InternalTopic& topic : internal_topics)
        growing_.emplace(topic.name);
}

void ReplicaGrowth::note_topic(const metadata::Topic* before, const metadata::Topic& after) {
    const bool is_internal = find_internal_topic(after.name) != nullptr;
    if (before == nullptr) {
        if (is_internal) growing_.insert(after.name);
        return;
    }
    // In ZooKeeper mode, a broker cannot tell the replicas that a move adds from those that stay.
    // Only a topic that grows by itself is sure to keep three.
    if (config_.zookeeper &&
        (!is_internal || config_.properties.contains(find_internal_topic(after.name)->factor_key)))
        return;
    if (metadata::fewest_replicas(*before) < metadata::safe_replica_count &&
        metadata::fewest_replicas(after) >= metadata::safe_replica_count)
        grown_.insert(after.name);
}

bool ReplicaGrowth::acts_for(const metadata::Topic& topic) const {
    return !topic.partitions.empty() && topic.partitions.front().leader == config_.node_id;
}

bool ReplicaGrowth::lacks_replicas(const std::string& name) const {
    const metadata::Topic* const topic = image_->find_topic(name);
    if (topic == nullptr || config_.properties.contains(find_internal_topic(name)->factor_key))
        return false;
    for (std::size_t index = 0; index < topic->partitions.size(); ++index) {
        if (with_further_replicas(*image_, *topic, index) != topic->partitions[index].replicas)
            return true;
    }
    return false;
}

bool ReplicaGrowth::lacks_minimum(const std::string& name) const {
    const metadata::Topic* const topic = image_->find_topic(name);
    if (topic == nullptr || metadata::fewest_replicas(*topic) < metadata::safe_replica_count)
        return false;
    const metadata::ConfigLayers layers{*image_, config_.properties, config_.node_id};
    const InternalTopic* const internal = find_internal_topic(name);
    if (internal != nullptr && internal->min_isr_key != nullptr) {
        return !config_.properties.contains(internal->min_isr_key) &&
               metadata::topic_value(layers, name, settings::min_insync_replicas) == 1;
    }
    return metadata::is_min_isr_left_open(layers) &&
           !image_->configs_of({metadata::ConfigResourceType::topic, name})
                .contains(settings::min_insync_replicas.key);
}

protocol::AlterPartitionReassignmentsRequest ReplicaGrowth::additions() const {
    protocol::AlterPartitionReassignmentsRequest request;
    for (const std::string& name : growing_) {
        const metadata::Topic& topic = *image_->find_topic(name);
        if (!acts_for(topic)) continue;
        protocol::AlterPartitionReassignmentsRequest::Topic wanted{name, {}};
        for (std::size_t index = 0; index < topic.partitions.size(); ++index) {
            const metadata::PartitionState& partition = topic.partitions[index];
            std::vector<NodeId> replicas = with_further_replicas(*image_, topic, index);
            if (replicas == partition.replicas || !can_be_reassigned(*image_, partition)) continue;
            wanted.partitions.push_back(
                {PartitionIndex(static_cast<std::int32_t>(index)), std::move(replicas)});
        }
        if (!wanted.partitions.empty()) request.topics.push_back(std::move(wanted));
    }
    return request;
}

protocol::IncrementalAlterConfigsRequest ReplicaGrowth::minimums() const {
    constexpr std::int64_t minimum = metadata::safe_min_isr(metadata::safe_replica_count);
    const auto can_commit = [](const metadata::PartitionState& partition) {
        return std::ssize(partition.isr) >= minimum;
    };
    protocol::IncrementalAlterConfigsRequest request;
    for (const std::string& name : grown_) {
        const metadata::Topic& topic = *image_->find_topic(name);
        if (!acts_for(topic) || !std::ranges::all_of(topic.partitions, can_commit)) continue;
        request.resources.push_back({metadata::ConfigResourceType::topic,
                                     name,
                                     {{settings::min_insync_replicas.key,
                                       protocol::ConfigOperation::set,
                                       std::to_string(minimum)}}});
    }
    return request;
}

}  // namespace glasslog::broker
