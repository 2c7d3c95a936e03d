#pragma once

// S5 "table-matches-log": a consumer that has read a partition to its end has the same last value
// for each key as if nothing had been compacted. It does not hold for a consumer that was away for
// longer than delete.retention.ms.

#include "sim/history/history.hpp"
#include "sim/properties/storage/uncompacted_log.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

inline std::optional<std::string> table_matches_log(KeyTable table, const UncompactedLog& log) {
    for (const auto& [key, record] : log.latest()) {
        const auto entry = table.extract(key);
        if (key == 0 || (entry.empty() ? 0 : entry.mapped()) == record.value_hash) continue;
        if (record.value_hash == 0)
            return fmt::format("the table has a key that the tombstone at {} has deleted",
                               record.offset);
        return fmt::format("the table lacks the value at {}, the last one of its key",
                           record.offset);
    }
    if (table.empty()) return std::nullopt;
    return fmt::format("the table has {} keys without a committed record", table.size());
}

}  // namespace glasslog::sim
