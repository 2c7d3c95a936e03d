#pragma once

// The assignors of the classic protocol: pure functions that the leader of a group runs.

#include "core/client/group/group_config.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::client {

// A member, as it has described itself in JoinGroup.
struct Subscriber {
    std::string member_id;
    std::optional<std::string> instance_id;
    std::set<std::string> topics;
    PartitionSet claimed;          // what it owns, or owned before the rebalance
    std::int32_t generation = -1;  // the generation in which it got the claimed partitions
};

using PartitionCounts = std::map<std::string, std::size_t>;   // by topic
using GroupAssignment = std::map<std::string, PartitionSet>;  // by member id

// The name in JoinGroup, which all Kafka clients share: "roundrobin", "cooperative-sticky".
std::string_view protocol_name(Assignor assignor);
std::optional<Assignor> assignor_named(std::string_view text);

// Gives each partition to one subscriber of its topic; the result has an entry for every member.
// Members are ordered by instance id, then by member id, static members first (KIP-345).
//   range               each topic in consecutive ranges; the first members get one more
//   round_robin         all partitions in turn
//   sticky              members keep what they claim, unless another subscriber of the topic has at
//                       least two partitions fewer; the claim of the latest generation wins
//                       (KIP-54)
//   cooperative_sticky  like sticky, but a partition that changes its owner is left out, so that
//                       the owner revokes it before the next rebalance assigns it (KIP-429)
GroupAssignment assign_partitions(Assignor assignor,
                                  std::vector<Subscriber> members,
                                  const PartitionCounts& counts);

}  // namespace glasslog::client
