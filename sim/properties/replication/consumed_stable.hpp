#pragma once

// K8 "consumed_stable": a record that a consumer has read is committed, and every later read and
// every later leader has the same record at its offset, unless it was deleted.

#include "sim/properties/replica_log.hpp"

#include <fmt/format.h>

#include <map>
#include <optional>
#include <string>

namespace glasslog::sim {

class ConsumedStable {
public:
    std::optional<std::string> see_read(const StoredBatch& batch, Offset committed_end) {
        if (batch.last >= committed_end)
            return fmt::format("a consumer reads the batch at {}, but only {} is committed",
                               batch.base,
                               committed_end);
        const auto [known, is_new] = read_.try_emplace(batch.base, batch);
        if (known->second == batch) return std::nullopt;
        return fmt::format("a consumer reads another batch at {} than before", batch.base);
    }

    // Called when `broker` begins to lead in the newest epoch.
    std::optional<std::string> see_leader(NodeId broker, const ReplicaLog& log) const {
        for (const auto& [base, batch] : read_) {
            if (batch.last < log.start || log.has(batch)) continue;
            return fmt::format("broker {} leads without the batch at {}, which was consumed",
                               broker,
                               base);
        }
        return std::nullopt;
    }

private:
    std::map<Offset, StoredBatch> read_;  // by base offset
};

}  // namespace glasslog::sim
