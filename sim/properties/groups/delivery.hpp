#pragma once

// C4 "at-least-once": a group processes every record below its position. Its dual "at-most-once":
// it processes no record twice. Which one holds depends on when the application commits.

#include "core/trace/kinds/group.hpp"
#include "sim/history/group_record.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

// Called at the end: until then, a slow member may still process the records.
inline std::optional<std::string> at_least_once(const GroupRecord& group) {
    for (const auto& [name, partition] : group.partitions) {
        if (group.skipped(name) > 0)
            return fmt::format("{} records of {} were skipped", group.skipped(name), name);
    }
    return std::nullopt;
}

// Called before the record counts as processed.
inline std::optional<std::string> at_most_once(const GroupRecord& group,
                                               const trace::kinds::RecordProcessed& record) {
    const std::string name = partition_text(record);
    if (!group.partitions.at(name).processed.contains(record.offset)) return std::nullopt;
    return fmt::format("{} offset {} is processed twice", name, record.offset);
}

}  // namespace glasslog::sim
