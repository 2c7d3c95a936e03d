#pragma once
// Assignments of replicas to brokers.

#include "core/client/admin/replicas.hpp"

#include <map>
#include <vector>

namespace glasslog::client::operations {

// The replicas of each partition, the preferred leader first.
using Assignment = std::map<TopicPartition, std::vector<NodeId>>;

// What a partition has now, or will have when its current reassignment is complete.
Assignment current_assignment(const std::vector<TopicView>& topics, const Reassignments& ongoing);

// Counts the replicas that must be copied to a broker.
std::size_t copy_count(const Assignment& before, const Assignment& after);

// Returns the entries of `target` that differ from those of `before`, which must have all.
Assignment changed_part(const Assignment& before, Assignment target);

}  // namespace glasslog::client::operations
