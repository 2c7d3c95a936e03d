#include "core/metadata/controller/elr.hpp"

#include "core/metadata/image/node_sets.hpp"

namespace glasslog::metadata {

std::vector<NodeId> next_elr(const ElrStep& step) {
    // An ISR of this size commits records that the eligible replicas do not get. Suppose that the
    // minimum is 2, B is eligible, and C joins A in the ISR. A and C commit offset 10 and fail. If
    // B were still eligible, it would be elected without that record. The leader commits only with
    // an ISR that the controller has confirmed, so the ELR is cleared before the first such commit.
    // check_result asserts it.
    if (static_cast<std::int64_t>(step.isr_after.size()) >= step.min_isr) return {};
    // A smaller ISR commits nothing, so each replica that leaves it now, or was eligible before,
    // keeps all committed records. A leader that has not learnt of the change still waits for the
    // replica, so it commits nothing without it either. The exception is one that has restarted
    // uncleanly, and may have lost its unsynced ones. A leader that has learnt of the change also
    // knows the present minimum (add_min_isr_fences).
    std::vector<NodeId> eligible = step.elr;
    eligible.insert(eligible.end(), step.isr_before.begin(), step.isr_before.end());
    std::sort(eligible.begin(), eligible.end());
    eligible.erase(std::unique(eligible.begin(), eligible.end()), eligible.end());
    return without(without(std::move(eligible), step.isr_after), step.unclean);
}

std::vector<NodeId> next_last_known(const LastKnownStep& step) {
    if (step.leader_after != no_node) return {};
    if (!step.is_isr_empty) return step.last_known;
    if (step.leader_before != no_node) return {step.leader_before};
    // A partition that lost its leader before the feature was enabled has kept it in the ISR. If it
    // were dropped here, no replica could ever be elected.
    if (!step.isr_before.empty()) return {step.isr_before.front()};
    return step.last_known;
}

}  // namespace glasslog::metadata
