#pragma once

// C-L1 "groups-converge": some time after all faults are healed, a group is stable, its members are
// the running applications, each partition has an owner, and the lag is 0.

#include "sim/history/group_record.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>

namespace glasslog::sim {

// Returns what is still missing of the membership.
inline std::optional<std::string> members_converge(const GroupRecord& group) {
    const CoordinatorView& view = group.newest();
    const auto running = std::ranges::count_if(group.applications, [](const auto& entry) {
        return entry.second.is_running;
    });
    if (std::ssize(view.members) != running)
        return fmt::format("{} members, but {} running applications", view.members.size(), running);
    if (!view.is_stable) return "the rebalance has not ended";
    return std::nullopt;
}

// The same for a partition to which a running application subscribes.
inline std::optional<std::string> partition_converges(const GroupRecord& group,
                                                      const std::string& name,
                                                      Offset log_end) {
    const auto owns = [&](const auto& entry) { return entry.second.owned.contains(name); };
    const auto owners = std::ranges::count_if(group.applications, owns);
    if (owners != 1) return fmt::format("{} has {} owners", name, owners);
    const ApplicationView& owner = std::ranges::find_if(group.applications, owns)->second;
    const Offset committed = group.newest().committed(name);
    if (owner.starts_at_latest && committed == no_offset) return std::nullopt;
    const Offset reached =
        std::max(committed, owner.commits ? Offset(0) : group.partitions.at(name).processed_end());
    if (group.partitions.at(name).next_visible(reached) >= log_end) return std::nullopt;
    return fmt::format("{} has reached offset {} of {} in {}", owner.name, reached, log_end, name);
}

}  // namespace glasslog::sim
