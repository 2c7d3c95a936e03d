#pragma once

// The result of `glasslog elect` for each partition.

#include "cli/common/json.hpp"
#include "core/client/admin/replicas.hpp"
#include "core/client/cluster_view.hpp"

#include <set>
#include <string>
#include <vector>

namespace glasslog::cli {

// The cluster before the election. alive: brokers in the Metadata response.
struct ElectionScene {
    protocol::ElectionType type = protocol::ElectionType::preferred;
    std::vector<client::TopicView> topics;
    std::set<NodeId> alive;
};

enum class ElectionEnd : std::uint8_t { elected, not_needed, failed };

struct PartitionElection {
    client::TopicPartition partition;
    ElectionEnd end = ElectionEnd::not_needed;
    NodeId before = no_node;  // leaders
    NodeId after = no_node;   // no_node after an unclean election, until it is known
    std::string reason;       // why the election failed
};

// `wanted` must be sorted. Partitions without a result needed no election.
std::vector<PartitionElection> report_election(const ElectionScene& scene,
                                               const std::vector<client::TopicPartition>& wanted,
                                               const client::PartitionResults& results);

// A line for each partition that was elected or failed, then the counts.
std::vector<std::string> election_text(protocol::ElectionType type,
                                       const std::vector<PartitionElection>& elections);

Json json_of(protocol::ElectionType type, const std::vector<PartitionElection>& elections);

}  // namespace glasslog::cli
