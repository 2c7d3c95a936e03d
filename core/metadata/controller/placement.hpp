#pragma once

// Chooses the brokers for new partitions, as a pure function. Leaders are distributed round-robin
// over the racks, and over the brokers of each rack. The other replicas are placed on the next
// racks. Source: Kafka's StripedReplicaPlacer (KIP-631); docs/explanation/controller.md.

#include "core/base/ids.hpp"
#include "core/metadata/image/image.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::metadata {

struct UsableBroker {
    NodeId id;
    std::optional<std::string> rack;  // nullopt: all such brokers form one rack
    bool is_fenced = false;           // can have replicas, but not lead
};

// The brokers that may get new replicas: those that are neither cordoned nor shutting down.
std::vector<UsableBroker> usable_brokers(const Image& image);

struct PlacementRequest {
    std::int32_t partition_count = 0;
    std::int32_t replication_factor = 0;  // 1 .. the number of brokers
    std::uint64_t draw = 0;               // random number
};

// The replicas of each partition, the leader first. Empty if all brokers are fenced, or there are
// fewer than replication_factor.
std::vector<std::vector<NodeId>> place(const std::vector<UsableBroker>& brokers,
                                       const PlacementRequest& request);

}  // namespace glasslog::metadata
