#pragma once

// K6 "reconciled_in_epoch": a leader accepts only a Fetch of its own epoch. A follower that does
// not know this epoch has not compared its log with this leader's, and can still truncate it to the
// log of an earlier one (KIP-320).

#include "core/base/ids.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

// known: the leader epoch in the Fetch.
inline std::optional<std::string> reconciled_in_epoch(NodeId follower,
                                                      LeaderEpoch known,
                                                      LeaderEpoch leading) {
    if (known == leading) return std::nullopt;
    return fmt::format("the leader of epoch {} accepts a Fetch of broker {} in epoch {}",
                       leading,
                       follower,
                       known);
}

}  // namespace glasslog::sim
