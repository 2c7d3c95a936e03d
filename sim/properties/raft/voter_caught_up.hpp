#pragma once

// R16 "voter-caught-up": a leader adds a voter only after it has durably fetched the first record
// of the leader's epoch. Otherwise the next commit could depend on a voter that still lacks most of
// the log.

#include "core/base/ids.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

// Called when the leader appends the new voters. epoch_start: the first offset of its epoch.
inline std::optional<std::string> voter_caught_up(NodeId added,
                                                  Offset epoch_start,
                                                  Offset durable_end) {
    if (durable_end > epoch_start) return std::nullopt;
    return fmt::format(
        "node {} becomes a voter with a durable log up to {}, but the leader's epoch begins at {}",
        added,
        durable_end,
        epoch_start);
}

}  // namespace glasslog::sim
