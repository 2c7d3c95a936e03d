#pragma once

// Facts about partitions and groups that several panes compute from a snapshot.

#include "core/timeline/snapshot/snapshot.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::gui {

// Reverses PartitionName::text(), which is how events and scenarios name a partition.
std::optional<trace::PartitionName> partition_named(std::string_view text);

// True for the topics that Kafka keeps for itself, such as the metadata log.
constexpr bool is_internal_topic(std::string_view topic) {
    return topic.starts_with("__");
}

// The replicas of one partition, by node id.
using Replicas = std::vector<const trace::ReplicaPicture*>;

Replicas replicas_of(const trace::Snapshot& now, const trace::PartitionName& partition);

// As the latest leader has reported them; empty before its first report.
std::vector<NodeId> in_sync_replicas(const Replicas& replicas);

// Returns the partition `focus` first, and then the others by name. Topics without records follow
// the others. Kafka's internal topics come last, and among them the empty logs.
Replicas logs_in_order(const trace::Snapshot& snapshot, const std::string& focus = {});

// The records that consumers can read after the offset `committed`.
std::int64_t lag_at(Offset committed, const Replicas& replicas);

// The sum for all partitions. An assigned one without a committed offset counts from its start.
std::int64_t lag_of(const trace::Snapshot& now, const trace::GroupPicture& group);

// Returns a list such as "b1, b3".
std::string names_of(const trace::Snapshot& now, const std::vector<NodeId>& nodes);

}  // namespace glasslog::gui
