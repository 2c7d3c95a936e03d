#pragma once

// "leader-candidate-complete" (K3): every broker that could be elected has all committed records.
// It fails one step before records are lost.

#include "sim/properties/replication/committed_records.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

// log: of a running broker in the ISR or among the eligible leader replicas. from: the records
// below were checked before.
inline std::optional<std::string> leader_candidate_complete(const std::string& broker,
                                                            const ReplicaLog& log,
                                                            const CommittedRecords& committed,
                                                            Offset from) {
    if (const StoredBatch* const missing = committed.missing_in(log, from)) {
        return fmt::format(
            "{} can be elected, but its log, which ends at {}, lacks the committed "
            "batch at {} of epoch {}",
            broker,
            log.end,
            missing->base,
            missing->epoch);
    }
    return std::nullopt;
}

}  // namespace glasslog::sim
