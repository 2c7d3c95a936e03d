#pragma once

// The topics in which a cluster keeps its own state. They have the same names as in Kafka.

#include <string_view>

namespace glasslog {

// The log of the metadata quorum (KIP-595), and its only partition, which is also the name of its
// folder. Clients cannot read it.
inline constexpr std::string_view metadata_topic = "__cluster_metadata";
inline constexpr std::string_view metadata_partition_name = "__cluster_metadata-0";

inline constexpr std::string_view offsets_topic = "__consumer_offsets";
inline constexpr std::string_view transaction_topic = "__transaction_state";
inline constexpr std::string_view share_state_topic = "__share_group_state";

// Describes the segments in the store of tiered storage (KIP-405).
inline constexpr std::string_view remote_log_metadata_topic = "__remote_log_metadata";

}  // namespace glasslog
