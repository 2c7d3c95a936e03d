#pragma once

// The replication throttle of `glasslog reassign`: the settings that kafka-reassign-partitions
// changes (KIP-73). Values only.

#include "cli/admin/replicas/assignment.hpp"
#include "core/client/admin/replicas.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace glasslog::cli {

struct ThrottleChanges {
    std::map<NodeId, client::ReplicaAdmin::ConfigChange> brokers;
    std::vector<client::ReplicaAdmin::ConfigChange> topics;
};

inline constexpr const char* leader_rate = "leader.replication.throttled.rate";
inline constexpr const char* follower_rate = "follower.replication.throttled.rate";
inline constexpr const char* leader_replicas = "leader.replication.throttled.replicas";
inline constexpr const char* follower_replicas = "follower.replication.throttled.replicas";

// Limits the copying between the brokers that take part to `rate` bytes per second each: leaders
// send at most so much to the new replicas, and the new replicas receive at most so much. The
// changes replace the lists of throttled replicas, so they also cover the `ongoing` reassignments.
ThrottleChanges throttle(Assignment before,
                         Assignment after,
                         const client::Reassignments& ongoing,
                         std::int64_t rate);

// Removes all four settings.
ThrottleChanges unthrottle(const std::vector<std::string>& topics,
                           const std::vector<client::BrokerView>& brokers);

}  // namespace glasslog::cli
