#pragma once

// Eligible leader replicas (ELR) can become leader if the ISR is empty, because they have all
// committed records. Records are only committed while the ISR has at least min.insync.replicas
// members. So if it has fewer after a replica leaves, nothing is committed without that replica,
// and it stays eligible. Source: KIP-966; docs/explanation/controller.md, "Eligible leader
// replicas".

#include "core/base/ids.hpp"

#include <cstdint>
#include <vector>

namespace glasslog::metadata {

// A change of a partition's ISR. unclean: replicas that restarted without a clean shutdown.
struct ElrStep {
    std::vector<NodeId> elr;
    std::vector<NodeId> isr_before;
    std::vector<NodeId> isr_after;
    std::vector<NodeId> unclean;
    std::int64_t min_isr = 1;  // at most the number of replicas
};

// The ELR after the step, sorted. Empty if |ISR| >= min ISR; otherwise all former members of ELR
// and ISR that are not in the ISR now, without the unclean ones.
std::vector<NodeId> next_elr(const ElrStep& step);

// The last leader, which is stored while the partition has no leader and the ISR is empty.
struct LastKnownStep {
    std::vector<NodeId> last_known;
    NodeId leader_before = no_node;
    NodeId leader_after = no_node;
    bool is_isr_empty = false;  // after the change
    std::vector<NodeId> isr_before = {};
};

std::vector<NodeId> next_last_known(const LastKnownStep& step);

}  // namespace glasslog::metadata
