#pragma once

// C2 "commit-fenced": a coordinator accepts a commit only from a current member with the current
// generation. In the consumer protocol an older member epoch can be valid (KIP-1251), a later one
// cannot.

#include "core/trace/kinds/group.hpp"
#include "sim/history/group_record.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

// view: before the commit.
inline std::optional<std::string> commit_fenced(const CoordinatorView& view,
                                                const trace::kinds::OffsetCommitted& commit) {
    const auto member = view.members.find(commit.member);
    if (member == view.members.end())
        return fmt::format("{} commits {}, but is not a member",
                           commit.member,
                           partition_text(commit));
    const std::int32_t current = view.is_classic ? view.generation : member->second.generation;
    if (view.is_classic ? commit.generation == current : commit.generation <= current)
        return std::nullopt;
    return fmt::format("{} commits with generation {} instead of {}",
                       commit.member,
                       commit.generation,
                       current);
}

}  // namespace glasslog::sim
