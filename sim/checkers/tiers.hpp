#pragma once

// Reads the simulated store and disks for the property "tiers-complete" and for conditions
// (docs/reference/scenario-clusters.md). A partition is named like "orders-0".

#include "sim/properties/uncompacted_log.hpp"
#include "sim/world/world.hpp"

#include <optional>
#include <span>
#include <string>

namespace glasslog::sim {

// The size of the `.log` files of the partition on all nodes, and of its `.log` objects.
std::int64_t disk_bytes(World& world, const std::string& partition);
std::int64_t store_bytes(World& world, const std::string& partition);

// The base offset of the first segment on this disk; 0 without one.
Offset first_local_offset(const DiskImage& disk, const std::string& partition);

// The first of the batches wholly below `end` that no object has byte for byte.
std::optional<Offset> missing_in_store(World& world,
                                       const std::string& partition,
                                       std::span<const CommittedBatch> batches,
                                       Offset end);

}  // namespace glasslog::sim
