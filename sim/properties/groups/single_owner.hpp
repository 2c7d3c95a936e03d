#pragma once

// C1 "single-owner": no two current members of a group both act as the owner of a partition. An
// expelled member may, until it notices; its commits are refused. So may a static member, which
// stays a member although it has missed a rebalance, or has left because it did not poll (KIP-345).

#include "sim/history/group_record.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

// Called before `member` receives the partition.
inline std::optional<std::string> single_owner(const GroupRecord& group,
                                               const std::string& member,
                                               const std::string& partition) {
    const CoordinatorView& view = group.newest();
    if (!view.members.contains(member)) return std::nullopt;
    for (const auto& [node, other] : group.applications) {
        if (other.member == member || !other.owned.contains(partition)) continue;
        if (!view.members.contains(other.member) || other.is_static) continue;
        return fmt::format("{} receives {}, which {} still owns", member, partition, other.name);
    }
    return std::nullopt;
}

}  // namespace glasslog::sim
