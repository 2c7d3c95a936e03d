#pragma once

// R4 "leader-completeness": a record committed in one epoch is in the logs of the leaders of all
// later epochs.

#include "sim/properties/raft/committed_prefix.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

// log: of the new leader of `epoch`, before it writes the first batch; begins at `log_start`.
inline std::optional<std::string> leader_completeness(LeaderEpoch epoch,
                                                      std::span<const LoggedBatch> log,
                                                      Offset log_start,
                                                      const CommittedPrefix& committed) {
    const auto* const last = committed.last_before(epoch);
    if (last == nullptr || last->batch.end <= log_start) return std::nullopt;
    const LoggedBatch* const own = batch_ending_at(log, last->batch.end);
    if (own != nullptr && own->chain == last->batch.chain) return std::nullopt;
    return fmt::format(
        "the leader of epoch {} lacks the batch below {}, which was committed in epoch {}",
        epoch,
        last->batch.end,
        last->committed_in);
}

}  // namespace glasslog::sim
