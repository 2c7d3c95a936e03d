#pragma once

// S1 "committed-records-recovered": when only its process has ended, a replica opens its log with
// all records below its high watermark. It has confirmed them, and the page cache has survived.

#include "sim/properties/replica_log.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

// An empty log is that of a replica that was removed and added again.
inline std::optional<std::string> committed_records_recovered(const ReplicaLog& before,
                                                              const trace::kinds::LogOpened& log) {
    if (log.log_end >= before.high_watermark || log.log_end == Offset(0)) return std::nullopt;
    return fmt::format("the high watermark was {}, but the recovered log ends at {}",
                       before.high_watermark,
                       log.log_end);
}

}  // namespace glasslog::sim
