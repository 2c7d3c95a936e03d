#pragma once

// K6 "fetch_fenced": a Fetch describes the log of its follower, and neither side uses it
// after it has become outdated (KIP-320, KIP-903). Later checks of the protocol usually prevent the
// damage, so no other theorem notices when one of these is missing.

#include "sim/properties/replica_log.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

// The leader compares the logs by this epoch, so it must be that of the last record.
inline std::optional<std::string> fetch_names_last_epoch(const ReplicaLog& log, LeaderEpoch named) {
    if (log.start == log.end || log.batches.back().epoch == named) return std::nullopt;
    return fmt::format("a Fetch names epoch {}, but the last record has epoch {}",
                       named,
                       log.batches.back().epoch);
}

// A new process may have lost records that the former one confirmed. latest: the highest broker
// epoch that this leader has accepted from the follower.
inline std::optional<std::string> fetch_of_latest_incarnation(BrokerEpoch accepted,
                                                              BrokerEpoch latest) {
    if (accepted >= latest) return std::nullopt;
    return fmt::format("a leader accepts a Fetch with broker epoch {} after one with {}",
                       accepted,
                       latest);
}

// A follower appends only what it has requested in its current leader epoch.
inline std::optional<std::string> response_of_current_epoch(LeaderEpoch requested,
                                                            LeaderEpoch current) {
    if (requested == current) return std::nullopt;
    return fmt::format("a follower in epoch {} appends a response of epoch {}", current, requested);
}

}  // namespace glasslog::sim
