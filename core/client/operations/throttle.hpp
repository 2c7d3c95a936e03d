#pragma once

// The replication throttle: the settings that kafka-reassign-partitions
// changes (KIP-73). This file does no I/O.

#include "core/client/admin/replicas.hpp"
#include "core/client/operations/assignment.hpp"
#include "core/config/settings/replication.hpp"
#include "core/config/settings/topics.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace glasslog::client::operations {

struct ThrottleChanges {
    std::map<NodeId, ReplicaAdmin::ConfigChange> brokers;
    std::vector<ReplicaAdmin::ConfigChange> topics;
};

inline constexpr const char* leader_rate = settings::leader_replication_throttled_rate.key;
inline constexpr const char* follower_rate = settings::follower_replication_throttled_rate.key;
inline constexpr const char* leader_replicas = settings::leader_replication_throttled_replicas.key;
inline constexpr const char* follower_replicas =
    settings::follower_replication_throttled_replicas.key;

// Limits the copying between the brokers that take part to `rate` bytes per second each: leaders
// send at most so much to the new replicas, and the new replicas receive at most so much. The
// changes replace the lists of throttled replicas, so they also cover the `ongoing` reassignments.
ThrottleChanges throttle(Assignment before,
                         Assignment after,
                         const Reassignments& ongoing,
                         std::int64_t rate);

// Removes all four settings.
ThrottleChanges unthrottle(const std::vector<std::string>& topics,
                           const std::vector<BrokerView>& brokers);

}  // namespace glasslog::client::operations
