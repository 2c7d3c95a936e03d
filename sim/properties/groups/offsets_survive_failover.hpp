#pragma once

// C5 "offsets-survive-failover": the newest coordinator has the last acknowledged commit of every
// partition, or a later one.

#include "sim/history/group_record.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

// Must not be called between the events that describe a loaded group.
inline std::optional<std::string> offsets_survive_failover(const GroupRecord& group) {
    for (const auto& [name, partition] : group.partitions) {
        const Offset offset = group.newest().committed(name);
        if (partition.is_commit_since(partition.acknowledged, offset)) continue;
        return fmt::format("the commit of {} offset {} was acknowledged, but broker {} has {}",
                           name,
                           partition.commits[partition.acknowledged],
                           group.newest().node,
                           offset);
    }
    return std::nullopt;
}

}  // namespace glasslog::sim
