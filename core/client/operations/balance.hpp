#pragma once
// Plans an even assignment with the fewest copies.

#include "core/client/operations/assignment.hpp"

#include <optional>
#include <set>
#include <vector>

namespace glasslog::client::operations {

struct BalanceWish {
    Assignment current;
    std::vector<BrokerView> brokers;                     // those that can have replicas
    std::optional<std::size_t> replication_factor = {};  // nullopt: keep that of each partition
    std::set<NodeId> cordoned = {};  // these brokers neither gain nor lose replicas
};

struct TooFewBrokers {
    TopicPartition partition;
    std::size_t replica_count = 0;
    std::size_t broker_count = 0;
};

// Returns the best assignment by these criteria, of which each outranks the next:
// 1. The replicas of each partition are spread evenly over the racks.
// 2. The brokers have equal numbers of replicas, as nearly as possible.
// 3. The fewest replicas are copied.
// It then evens out the preferred leaders likewise. Among equal moves, it prefers those that spread
// a topic.
Expected<Assignment, TooFewBrokers> balance(const BalanceWish& wish);

}  // namespace glasslog::client::operations
