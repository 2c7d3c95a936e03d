#include "core/client/operations/assignment.hpp"

#include <algorithm>

namespace glasslog::client::operations {

Assignment current_assignment(const std::vector<TopicView>& topics, const Reassignments& ongoing) {
    Assignment assignment;
    for (const TopicView& topic : topics) {
        for (const auto& [index, partition] : topic.partitions)
            assignment[{topic.name, index}] = partition.replicas;
    }
    for (const auto& [partition, reassignment] : ongoing) {
        std::vector<NodeId> target = reassignment.replicas;
        std::erase_if(target,
                      [&](NodeId id) { return std::ranges::count(reassignment.removing, id) > 0; });
        assignment[partition] = std::move(target);
    }
    return assignment;
}

std::size_t copy_count(const Assignment& before, const Assignment& after) {
    std::size_t count = 0;
    for (const auto& [partition, replicas] : after) {
        const auto old = before.find(partition);
        for (const NodeId replica : replicas) {
            const bool is_there =
                old != before.end() && std::ranges::count(old->second, replica) > 0;
            if (!is_there) ++count;
        }
    }
    return count;
}

Assignment changed_part(const Assignment& before, Assignment target) {
    std::erase_if(target, [&](const auto& one) { return before.at(one.first) == one.second; });
    return target;
}

}  // namespace glasslog::client::operations
