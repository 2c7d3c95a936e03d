#pragma once

// C6 "generation-monotonic": at a coordinator, the generation of a group and the epoch of a member
// never decrease. A fail-over can lose a generation that was not yet committed.

#include "core/trace/kinds/group.hpp"
#include "sim/history/group_record.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

// view: before the change. An empty group that changes its protocol is a new group, as in Kafka.
inline std::optional<std::string> generation_monotonic(const CoordinatorView& view,
                                                       const trace::kinds::GroupChanged& change) {
    if (view.is_classic != (change.protocol == "classic")) return std::nullopt;
    if (change.generation >= view.generation || change.state == "Dead") return std::nullopt;
    return fmt::format("the generation goes back from {} to {}",
                       view.generation,
                       change.generation);
}

// Epochs below 1 stand for joining and leaving.
inline std::optional<std::string> generation_monotonic(const CoordinatorView& view,
                                                       const trace::kinds::MemberAssigned& change) {
    const auto member = view.members.find(change.member);
    if (member == view.members.end() || change.generation < 1 ||
        change.generation >= member->second.generation)
        return std::nullopt;
    return fmt::format("the epoch of {} goes back from {} to {}",
                       change.member,
                       member->second.generation,
                       change.generation);
}

}  // namespace glasslog::sim
