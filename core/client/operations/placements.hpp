#pragma once
// Where replicas are among the log directories of their brokers (KIP-113).

#include "core/client/operations/inspector.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

namespace glasslog::client::operations {

using ReplicaOnBroker = std::pair<TopicPartition, NodeId>;

// A replica's move to another directory of its broker.
struct DirectoryMove {
    std::string target;
    std::optional<std::int64_t> lag;  // records that are not yet copied; nullopt if unknown
};

struct Placement {
    std::string directory;
    std::optional<DirectoryMove> move;
};

using Placements = std::map<ReplicaOnBroker, Placement>;

// The replicas of brokers that have not answered, and those that are being opened, are missing.
Placements placements_of(const Inspection& inspection);

// Whether the cluster agrees that the broker has no such replica, as after a topic's deletion.
bool is_unassigned(const Inspection& inspection, const ReplicaOnBroker& replica);

}  // namespace glasslog::client::operations
