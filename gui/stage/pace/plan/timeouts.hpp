#pragma once

// Recognizes a cluster that only waits for a timeout, which is not worth watching.

#include "gui/stage/pace/facts/facts.hpp"

namespace glasslog::gui::pace {

// Returns the time of the run by which the awaited timeouts must have expired: the session of a
// dead broker or member, an election of the quorum, or a rebalance. A timeout counts only if the
// node that would notice it is running. The time is in the past if no timeout counts.
Instant awaited_until(const Facts& facts);

}  // namespace glasslog::gui::pace
