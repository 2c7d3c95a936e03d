#pragma once

// S7 "deletion_requested": the log of a replica starts above records only if a client has deleted
// them. The other theorems ignore the records below the log start.

#include "core/base/ids.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

// deleted: the highest offset of all DeleteRecords requests.
inline std::optional<std::string> deletion_requested(NodeId broker, Offset start, Offset deleted) {
    if (start <= deleted) return std::nullopt;
    return fmt::format("the log of broker {} starts at {}, but only records below {} were deleted",
                       broker,
                       start,
                       deleted);
}

}  // namespace glasslog::sim
