#pragma once

// R11 "linearizable-read": the result of a read includes all records that were committed before the
// read began. For a log it is enough to compare offsets.

#include "core/base/ids.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

inline std::optional<std::string> linearizable_read(NodeId node,
                                                    Offset committed_when_asked,
                                                    Offset answered) {
    if (answered >= committed_when_asked) return std::nullopt;
    return fmt::format(
        "node {} returned a read at {}, but records up to {} were committed before it began",
        node,
        answered,
        committed_when_asked);
}

}  // namespace glasslog::sim
