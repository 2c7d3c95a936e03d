#pragma once

// Finds the first difference between two runs.

#include "core/trace/event.hpp"

#include <cstddef>
#include <optional>
#include <span>
#include <string>

namespace glasslog::trace {

// `position` is that of the first event that differs in time, node, kind or payload, or that only
// one run has. An event of an older trace is compared by the fields that it has.
struct Divergence {
    std::size_t position = 0;
    std::optional<Event> left;
    std::optional<Event> right;
};

std::optional<Divergence> first_divergence(std::span<const Event> left,
                                           std::span<const Event> right);

// Returns "equal: 18402 events, hash 0x…", or the last equal event and the first two that differ,
// for `glasslog sim trace diff`.
std::string diff_text(std::span<const Event> left, std::span<const Event> right);

}  // namespace glasslog::trace
