#pragma once

// Sizes and log ends of replicas, collected from their brokers.

#include "cli/common/session.hpp"
#include "core/client/admin/replicas.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

namespace glasslog::cli {

// The logs by partition and broker. Replicas whose broker does not respond are missing.
using LogTable = std::map<client::TopicPartition, std::map<NodeId, client::ReplicaLog>>;

// wanted: the partitions to look up on each broker.
LogTable find_logs(Session& session,
                   client::ReplicaAdmin& replicas,
                   const std::map<NodeId, std::vector<client::TopicPartition>>& wanted);

// How many records a replica is behind the leader; nullopt if unknown.
std::optional<std::int64_t> lag_of(const LogTable& logs,
                                   const client::TopicPartition& partition,
                                   NodeId leader,
                                   NodeId replica);

}  // namespace glasslog::cli
