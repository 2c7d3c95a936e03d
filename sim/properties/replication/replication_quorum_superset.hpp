#pragma once

// K4 "replication_quorum_superset": a leader that is not outdated counts every member of the ISR
// that the controller has committed. Otherwise a batch could be committed without a replica that
// can become leader. Source: KIP-497.

#include "core/base/ids.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::sim {

// counted: the maximal ISR, the one before and after a proposal.
inline std::optional<std::string> replication_quorum_superset(NodeId leader,
                                                              const std::vector<NodeId>& counted,
                                                              const std::vector<NodeId>& isr) {
    for (const NodeId member : isr) {
        if (std::ranges::find(counted, member) != counted.end()) continue;
        return fmt::format("leader {} does not wait for broker {}, which is in the ISR",
                           leader,
                           member);
    }
    return std::nullopt;
}

}  // namespace glasslog::sim
