#include "core/client/operations/placements.hpp"

#include <algorithm>

namespace glasslog::client::operations {
namespace {

void add_directory(const protocol::DescribeLogDirsResponse::Directory& directory,
                   NodeId broker,
                   Placements& into) {
    for (const auto& topic : directory.topics) {
        for (const auto& log : topic.partitions) {
            Placement& placement = into[{{topic.name, log.partition_index}, broker}];
            if (log.is_future_key) {
                placement.move = DirectoryMove{directory.log_dir, log.offset_lag};
            } else {
                placement.directory = directory.log_dir;
            }
        }
    }
}

}  // namespace

Placements placements_of(const Inspection& inspection) {
    Placements placements;
    for (const auto& [id, broker] : inspection.brokers) {
        for (const auto& directory : broker.status.results)
            add_directory(directory, id, placements);
    }
    // A copy can be listed alone if the replica's own directory has failed.
    std::erase_if(placements, [](const auto& one) { return one.second.directory.empty(); });
    return placements;
}

bool is_unassigned(const Inspection& inspection, const ReplicaOnBroker& replica) {
    const auto& [partition, broker] = replica;
    if (!inspection.do_brokers_agree) return false;
    const auto topic = std::ranges::find(inspection.topics, partition.topic, &TopicView::name);
    if (topic == inspection.topics.end()) return true;
    const auto found = topic->partitions.find(partition.partition);
    return found == topic->partitions.end() ||
           std::ranges::count(found->second.replicas, broker) == 0;
}

}  // namespace glasslog::client::operations
