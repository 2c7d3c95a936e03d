#pragma once

// Formats the output of `glasslog topic describe`, from the values that describe.cpp collects.

#include "cli/common/json.hpp"
#include "core/client/admin/admin.hpp"
#include "core/client/admin/replicas.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::cli {

// What the leader of a tiered partition reports in ListOffsets.
struct TierOffsets {
    Offset log_start = no_offset;
    Offset local_start = no_offset;
    Offset last_copied = no_offset;  // no_offset: no copy, or its metadata is not read yet
    Offset high_watermark = no_offset;
};

struct PartitionFacts {
    client::TopicPartition partition;
    client::PartitionView view;
    client::ReplicaSets sets;
    std::optional<client::Reassignment> reassignment;
    // These two maps have only the replicas whose broker responds. A lag is the number of records
    // behind the leader, or nullopt if that is unknown.
    std::map<NodeId, std::optional<std::int64_t>> lags;
    std::map<NodeId, std::int64_t> sizes;  // bytes
    std::int64_t min_isr = 1;              // min.insync.replicas
    std::optional<TierOffsets> tiers;      // set if the topic is tiered and the leader responds
    std::vector<NodeId> damaged;           // replicas whose broker reports unrepaired damage
};

// Replicas that are still being added do not count.
bool is_under_replicated(const PartitionFacts& facts);
bool is_offline(const PartitionFacts& facts);  // no leader
bool is_under_min_isr(const PartitionFacts& facts);
bool is_at_min_isr(const PartitionFacts& facts);

// index: "0" below the name of the topic; name: "orders-0".
enum class PartitionLabel : std::uint8_t { index, name };

// A table with a header.
std::vector<std::string> partition_table(const std::vector<PartitionFacts>& partitions,
                                         PartitionLabel label);

// A table of the offsets on each tier, for the partitions with `tiers`; empty without any.
std::vector<std::string> tier_table(const std::vector<PartitionFacts>& partitions);

Json json_of(const PartitionFacts& facts);

}  // namespace glasslog::cli
