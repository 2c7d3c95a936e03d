#pragma once

// Formats the data directory of a node, like `glasslog storage format`.

#include "cli/up/plan.hpp"

#include <cstdint>

namespace glasslog::cli {

// first_voter: a voter of the new quorum. observer: a follower of an existing quorum, which votes
// after `glasslog quorum add`.
enum class Membership : std::uint8_t { first_voter, observer };

// Synced on return. Writes meta.properties last, because it marks the directory as formatted.
Expected<void, IoError> format_node(const ClusterPlan& plan,
                                    const NodePlan& node,
                                    const Identities& identities,
                                    Membership membership);

bool is_formatted(const NodePlan& node);

}  // namespace glasslog::cli
