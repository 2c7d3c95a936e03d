#pragma once

// C8 "resume-rule": a member reads a newly assigned partition from the committed offset. It uses
// its reset policy only if there is no such offset in the log.

#include "core/trace/kinds/group.hpp"
#include "sim/history/group_record.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

// An expelled member is exempt: it may have read the offset from a former coordinator.
inline std::optional<std::string> resume_rule(const GroupRecord& group,
                                              const ApplicationView& application,
                                              const trace::kinds::ReadingResumed& first,
                                              Offset log_start) {
    const std::string name = partition_text(first);
    const auto owned = application.owned.find(name);
    if (owned == application.owned.end())
        return fmt::format("{} reads {}, which it does not own", application.name, name);
    if (!group.newest().members.contains(application.member)) return std::nullopt;
    const GroupPartition& partition = group.partitions.at(name);
    Offset from = first.offset;  // it may have skipped markers and aborted records
    for (; partition.hidden.contains(from - 1); from = from - 1) {
        if (partition.is_commit_since(owned->second, from)) return std::nullopt;
    }
    if (partition.is_commit_since(owned->second, from)) return std::nullopt;
    const Offset committed = partition.commits[owned->second];
    if (committed < log_start && (application.starts_at_latest || from <= log_start))
        return std::nullopt;
    return fmt::format("{} reads {} from offset {}, but the committed offset is {}",
                       application.name,
                       name,
                       first.offset,
                       committed);
}

}  // namespace glasslog::sim
