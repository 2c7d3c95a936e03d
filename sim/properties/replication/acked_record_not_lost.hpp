#pragma once

// K1 "acked_record_not_lost": the leader of the newest epoch has every batch that was acknowledged
// with acks=all, unless it was deleted, and its log is not shorter than the committed one.

#include "sim/properties/replica_log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::sim {

class AckedRecordNotLost {
public:
    void see_ack(const StoredBatch& batch) { acked_.push_back(batch); }

    // Called when `broker` begins to lead in the newest epoch.
    std::optional<std::string> see_leader(NodeId broker,
                                          const ReplicaLog& log,
                                          Offset committed_end) const {
        for (const StoredBatch& batch : acked_) {
            if (batch.last < log.start || log.has(batch)) continue;
            return fmt::format("broker {} leads without the acknowledged batch at {} of epoch {}",
                               broker,
                               batch.base,
                               batch.epoch);
        }
        if (log.end >= committed_end) return std::nullopt;
        return fmt::format("broker {} leads with a log that ends at {}, but {} is committed",
                           broker,
                           log.end,
                           committed_end);
    }

private:
    std::vector<StoredBatch> acked_;
};

}  // namespace glasslog::sim
