#pragma once

// C3 "committed-no-regress": a committed offset goes back only by a commit of the owner of the
// partition, or of the member that has committed it: a request that timed out can arrive late.

#include "core/trace/kinds/group.hpp"
#include "sim/history/group_record.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>

namespace glasslog::sim {

// view: before the commit.
inline std::optional<std::string> committed_no_regress(
    const CoordinatorView& view, const trace::kinds::OffsetCommitted& commit) {
    const std::string partition = partition_text(commit);
    const auto last = view.commits.find(partition);
    if (last == view.commits.end() || commit.offset >= last->second.offset ||
        commit.member == last->second.member)
        return std::nullopt;
    const auto member = view.members.find(commit.member);
    if (member != view.members.end() &&
        std::ranges::count(member->second.partitions, partition) > 0)
        return std::nullopt;
    return fmt::format("the committed offset of {} goes back from {} to {}",
                       partition,
                       last->second.offset,
                       commit.offset);
}

}  // namespace glasslog::sim
