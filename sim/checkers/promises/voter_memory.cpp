#include "sim/checkers/promises/voter_memory.hpp"

#include "core/metadata/image/node_sets.hpp"

#include <algorithm>

namespace glasslog::sim {

void VoterMemory::see(NodeId node, const trace::AnyKind& kind) {
    kind.match(
        [&](const trace::kinds::QuorumVotersChanged& e) {
            if (e.offset < voters_offset_ || e.voters.empty()) return;
            voters_offset_ = e.offset;
            voters_ = e.voters.items();
            std::erase_if(absent_, [&](NodeId one) { return !metadata::contains(voters_, one); });
        },
        [&](const trace::kinds::QuorumCommitted& e) {
            if (e.to > forgotten_end(node)) forgetful_.erase(node);
        });
}

void VoterMemory::see_append(Offset end) {
    log_end_ = std::max(log_end_, end);
}

void VoterMemory::see_wipe(NodeId node) {
    if (voters_offset_ == no_offset) return see_rollback(node);
    forgotten_ends_[node] = log_end_;
    forgetful_.erase(node);
    if (metadata::contains(voters_, node)) absent_.insert(node);
}

void VoterMemory::see_rollback(NodeId node) {
    forgotten_ends_[node] = log_end_;
    forgetful_.insert(node);
    absent_.erase(node);
}

void VoterMemory::distrust(NodeId node) {
    forgotten_ends_[node] = Offset(INT64_MAX);
    forgetful_.insert(node);
    if (metadata::contains(voters_, node)) absent_.insert(node);
}

Offset VoterMemory::forgotten_end(NodeId node) const {
    const auto found = forgotten_ends_.find(node);
    return found == forgotten_ends_.end() ? Offset(0) : found->second;
}

bool VoterMemory::has_forgetful_voter() const {
    return std::ranges::any_of(voters_, [this](NodeId node) { return forgetful_.contains(node); });
}

bool VoterMemory::has_lost_majority() const {
    const auto unsound_count = std::ranges::count_if(voters_, [this](NodeId node) {
        return absent_.contains(node) || forgetful_.contains(node);
    });
    const auto majority = std::ssize(voters_) / 2 + 1;
    const bool is_blocked = std::ssize(voters_) - std::ssize(absent_) < majority;
    return unsound_count >= majority || (is_blocked && !voters_.empty());
}

}  // namespace glasslog::sim
