#pragma once

// K10 "unclean_exclusion": a replica that was restarted after a loss of records is not leader, in
// the ISR, or an eligible leader replica, until the leader has added it to the ISR again. Source:
// KIP-966.

#include "core/base/ids.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::sim {

// electable: ISR and eligible leader replicas.
inline std::optional<std::string> unclean_exclusion(NodeId broker,
                                                    const std::vector<NodeId>& electable) {
    if (std::ranges::find(electable, broker) == electable.end()) return std::nullopt;
    return fmt::format("broker {} has lost records, and can still become leader", broker);
}

}  // namespace glasslog::sim
