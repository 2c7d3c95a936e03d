#include "gui/window/live/changes.hpp"

#include "core/client/admin/replicas.hpp"
#include "gui/window/browser/offset_reset.hpp"

#include <algorithm>

namespace glasslog::gui {
namespace {

using browser::Link;
using Changed = browser::Result<void>;

// The leader and the replicas in sync stay longest. New replicas go to the brokers in turns.
std::vector<NodeId> replicas_for(const client::ClusterView& view,
                                 const client::TopicPartition& name,
                                 std::size_t count) {
    const client::PartitionView& partition = *view.find_partition(name);
    std::vector<NodeId> replicas = partition.replicas;
    std::ranges::stable_sort(replicas, {}, [&](NodeId node) {
        return std::pair(node != partition.leader, std::ranges::count(partition.isr, node) == 0);
    });
    std::vector<NodeId> others;
    for (const auto& [node, endpoint] : view.brokers()) {
        if (std::ranges::count(replicas, node) == 0) others.push_back(node);
    }
    std::ranges::rotate(others, std::ranges::upper_bound(others, partition.leader));
    replicas.insert(replicas.end(), others.begin(), others.end());
    replicas.resize(std::min(replicas.size(), count));
    return replicas;
}

}  // namespace

Change topic_creation(const std::string& name, int replica_count) {
    client::NewTopic topic;
    topic.name = name;
    topic.partition_count = 3;
    topic.replication_factor = std::int16_t(replica_count);
    return [topic](Link& link) -> Changed {
        TRY(link.wait<client::CreatedTopic>(
            [&](auto done) { link.admin().create_topic(topic, std::move(done)); }));
        return {};
    };
}

Change group_preparation() {
    return [](Link& link) -> Changed {
        client::GroupAdmin group(link.cluster(), watching_client_id);
        TRY(link.wait<client::CommittedOffsets>(
            [&](auto done) { group.list_offsets(std::move(done)); }));
        return {};
    };
}

// The stage shows a change with a delay, so a second click can ask for the same count.
Change change_for(const gestures::SetPartitions& gesture) {
    return [gesture](Link& link) -> Changed {
        if (std::ssize(TRY(link.partitions_of(gesture.topic, std::nullopt))) >= gesture.count)
            return {};
        return link.wait<void>([&](auto done) {
            link.admin().create_partitions(gesture.topic, gesture.count, std::move(done));
        });
    };
}

Change change_for(const gestures::SetReplicas& gesture) {
    return [gesture](Link& link) -> Changed {
        std::map<client::TopicPartition, std::optional<std::vector<NodeId>>> targets;
        const client::PartitionSet partitions =
            TRY(link.partitions_of(gesture.topic, std::nullopt));
        for (const client::TopicPartition& name : partitions)
            targets[name] = replicas_for(link.view(), name, std::size_t(gesture.count));
        client::ReplicaAdmin admin(link.cluster().runtime(), link.config());
        const auto results = TRY(link.wait<client::PartitionResults>(
            [&](auto done) { admin.reassign(targets, std::move(done)); }));
        for (const auto& [name, result] : results) {
            if (result.error != protocol::WireError::none)
                return Unexpected{client::refused(result.error, result.message)};
        }
        return {};
    };
}

Change change_for(const gestures::Seek& gesture) {
    const auto& [topic, index] = gesture.partition;
    return [reset = browser::OffsetReset{gesture.group, topic, index, gesture.offset}](Link& link) {
        return browser::reset_offsets(link, reset);
    };
}

Change change_for(const gestures::Remove& gesture) {
    return [part = gesture.part](Link& link) {
        if (part.kind == Part::Kind::topic)
            return link.wait<void>(
                [&](auto done) { link.admin().delete_topic(part.name, std::move(done)); });
        client::GroupAdmin group(link.cluster(), part.name);
        return link.wait<void>([&](auto done) { group.delete_group(std::move(done)); });
    };
}

}  // namespace glasslog::gui
